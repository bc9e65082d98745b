package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.A;
import static dev.gramme.protocol.tombstone.PurgeFixture.B;
import static dev.gramme.protocol.tombstone.PurgeFixture.C;
import static dev.gramme.protocol.tombstone.PurgeFixture.D;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.ring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first owner of a partition looks for keys to purge and leads rounds. */
class PurgeRoundsTest {
    private final PurgeFixture fixture = new PurgeFixture();
    private final RecordingPurgeStore store = fixture.store;

    @Test
    @Tag("slow")
    void passes_run_only_where_purges_are_on_and_background_work_may_run() {
        store.page = new PurgeStore.Page(List.of(), 0, false, null);
        NodeId first = RING.owners(0).get(0);
        fixture.limits = PurgeLimits.DEFAULT.withAge(0);
        fixture.node(first, Topologies.settled(RING)).pass(fixture.limits.passGapMillis());
        assertEquals(0, store.pagesRead);

        fixture.limits = PurgeLimits.DEFAULT;
        fixture.backgroundWorkMayRun = false;
        PurgeFixture.Node leader = fixture.node(first, Topologies.settled(RING));
        leader.pass(10_000);
        assertEquals(0, store.pagesRead);

        fixture.backgroundWorkMayRun = true;
        leader.pass(1_000);
        assertEquals(1, store.pagesRead);
        leader.pass(fixture.limits.passGapMillis());
        assertEquals(2, store.pagesRead, "the next pass");
    }

    @Test
    void pages_follow_each_other_at_once_while_there_are_keys_to_purge() {
        PurgeFixture.Node leader = fixture.node(RING.owners(0).get(0), Topologies.settled(RING));
        store.page = new PurgeStore.Page(List.of(new KeyDigest(KEY, 3)), 0, false, KEY);
        leader.pass(500);
        assertTrue(store.pagesRead > 90, () -> store.pagesRead + " pages in 50 ticks");
        assertTrue(leader.purge.isBusy());

        store.page = new PurgeStore.Page(List.of(), 0, false, KEY);
        leader.pass(1_000);
        int before = store.pagesRead;
        leader.pass(1_000);
        assertEquals(1_000 / fixture.limits.pageGapMillis(), store.pagesRead - before);
        assertFalse(leader.purge.isBusy());
    }

    @Test
    void rounds_of_several_partitions_are_in_progress_while_the_disk_is_slow() {
        store.page = new PurgeStore.Page(List.of(new KeyDigest(KEY, 3)), 0, false, null);
        PurgeFixture.Node leader = fixture.node(A, Topologies.settled(ring(64, A)));
        leader.pass(1_000);
        assertEquals(PurgeRounds.MAX_ROUNDS, store.logEntries.size(), "promises on their way to the disk");
    }

    @Test
    void a_leader_of_many_partitions_pauses_for_a_minute_when_a_member_does_not_purge() {
        assertLeaderPausesForAMinute(ring(16, A, B, C));
    }

    @Test
    void a_leader_of_one_partition_pauses_for_a_minute_when_a_member_does_not_purge() {
        assertLeaderPausesForAMinute(RING);
    }

    private void assertLeaderPausesForAMinute(Ring ring) {
        store.page = new PurgeStore.Page(List.of(new KeyDigest(KEY, 3)), 0, false, null);
        NodeId first = ring.owners(0).get(0);
        NodeId notPurging = ring.owners(0).get(1);
        PurgeFixture.Node leader = fixture.node(first, Topologies.settled(ring));
        leader.pass(1_000);
        PurgeRequest.Ask request = leader.lastRoundRequest();

        leader.purge.replied(
                notPurging,
                new PurgeReply.Keys(
                        request.id(), ReplicaStatus.NOT_COLLECTING, PurgeFence.NONE, PurgeFence.NONE, 0, List.of()),
                leader.event());

        assertEquals(List.of(notPurging), store.reports.getLast().waitedFor());
        leader.pass(PurgePass.NOT_PURGING_PAUSE_MILLIS - 2_000);
        assertEquals(request, leader.lastRoundRequest());
        leader.pass(3_000);
        assertNotEquals(request, leader.lastRoundRequest());
    }

    @Test
    void a_round_that_was_given_up_names_the_node_that_did_not_answer() {
        store.page = new PurgeStore.Page(List.of(new KeyDigest(KEY, 3)), 0, false, null);
        List<NodeId> owners = RING.owners(0);
        PurgeFixture.Node leader = fixture.node(owners.getFirst(), Topologies.settled(RING));
        leader.nonMembers.add(D);
        leader.pass(1_000);
        PurgeRequest.Ask request = leader.lastRoundRequest();
        for (NodeId owner : owners.subList(1, 3)) {
            leader.purge.replied(
                    owner,
                    new PurgeReply.Keys(
                            request.id(), ReplicaStatus.OK, PurgeFence.NONE, PurgeFence.NONE, 1, List.of(0)),
                    leader.event());
        }
        leader.pass(PurgeRounds.ROUND_TIMEOUT_MILLIS.usual());
        assertEquals(List.of(D), store.reports.getFirst().waitedFor());
    }
}
