package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.A;
import static dev.gramme.protocol.tombstone.PurgeFixture.B;
import static dev.gramme.protocol.tombstone.PurgeFixture.C;
import static dev.gramme.protocol.tombstone.PurgeFixture.FOUR_MEMBERS;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.P;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.nonOwner;
import static dev.gramme.protocol.tombstone.PurgeFixture.ring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node hears of a purge that it never promised, and sets aside what may be older. */
class MissedPurgeTest {
    private final PurgeFixture fixture = new PurgeFixture();
    private final RecordingPurgeStore store = fixture.store;

    @Test
    void one_log_entry_quarantines_data_and_holds_the_promise_and_the_purged_fence() {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));

        owner.hearsOfPurge(PurgeFence.of(7));

        assertEquals(1, store.timesMarkedIncomplete);
        assertEquals(
                List.of(List.of(
                        new Mutation.DropHint(P, KEY, B),
                        new Mutation.PromiseFence(P, PurgeFence.of(7)),
                        new Mutation.QuarantinePartition(P, PurgeFence.of(7)))),
                store.logEntries);
        assertEquals(PurgeFence.NONE, owner.fences.fence(P), "the log entry is not durable yet");
        assertEquals(PurgeFence.of(7), owner.fences.minimumHintFence(P), "older hints are refused already");
        owner.lastWriteFinished();
        assertEquals(PurgeFence.of(7), owner.fences.fence(P));
    }

    @Test
    void a_quarantine_waits_until_the_store_shows_the_last_writes() {
        store.holds = true;
        store.hasJustWritten = true;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));
        owner.hearsOfPurge(PurgeFence.of(7));
        assertEquals(0, store.logEntries.size());
        assertEquals(0, store.timesMarkedIncomplete);

        store.hasJustWritten = false;
        owner.retry();

        assertEquals(1, store.logEntries.size());
    }

    @Test
    void a_partition_that_cannot_be_marked_does_not_delay_others() {
        store.holds = true;
        store.unmarkable = 0;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(ring(2, A, B, C)));
        owner.fences.observe(0, PurgeFence.NONE, PurgeFence.of(7));

        owner.fences.observe(1, PurgeFence.NONE, PurgeFence.of(8));
        owner.retry();

        assertEquals(1, store.logEntries.size());
        assertTrue(store.logEntries.getFirst().contains(new Mutation.QuarantinePartition(1, PurgeFence.of(8))));
    }

    @Test
    void partitions_are_quarantined_in_turn_each_after_the_log_entry_of_the_one_before() {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(ring(8, A, B, C)));
        for (int p = 0; p < 3; p++) {
            owner.fences.observe(p, PurgeFence.NONE, PurgeFence.of(7));
        }
        owner.purge.eventEnded(owner.event());
        owner.retry();
        assertEquals(1, store.hintScans);
        assertEquals(1, store.logEntries.size());

        owner.lastWriteFinished();
        owner.retry();
        owner.lastWriteFinished();
        owner.retry();

        assertEquals(3, store.hintScans);
        assertTrue(store.logEntries.get(1).contains(new Mutation.QuarantinePartition(1, PurgeFence.of(7))));
        assertTrue(store.logEntries.get(2).contains(new Mutation.QuarantinePartition(2, PurgeFence.of(7))));
    }

    @Test
    void hints_that_do_not_fit_into_the_log_entry_are_dropped_before_it() {
        store.holds = true;
        store.logEntriesOfHints = 2;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));

        owner.hearsOfPurge(PurgeFence.of(7));
        owner.retry();
        assertEquals(1, store.logEntries.size(), "the first log entry of hints is not finished");
        owner.lastWriteFinished();
        owner.retry();
        owner.lastWriteFinished();
        owner.retry();

        List<Mutation> drop = List.of(new Mutation.DropHint(P, KEY, B));
        assertEquals(drop, store.logEntries.get(0));
        assertEquals(drop, store.logEntries.get(1));
        assertTrue(store.logEntries.get(2).contains(new Mutation.QuarantinePartition(P, PurgeFence.of(7))));
        assertEquals(3, store.logEntries.size());
        assertEquals(1, store.timesMarkedIncomplete);
    }

    @Test
    void nothing_is_quarantined_while_the_disk_is_full() {
        store.holds = true;
        store.writable = false;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));
        owner.hearsOfPurge(PurgeFence.of(7));
        assertEquals(0, store.logEntries.size());
        assertEquals(0, store.timesMarkedIncomplete);
        assertEquals(PurgeFence.NONE, owner.fences.fence(P), "the replica may still hold deleted values");
        assertEquals(PurgeFence.of(7), owner.fences.forwardingFence(P));

        store.writable = true;
        owner.purge.tick(owner.event());
        owner.purge.eventEnded(owner.event());

        assertEquals(1, store.logEntries.size());
    }

    @Test
    void a_node_that_no_longer_owns_the_partition_quarantines_its_data_too() {
        store.holds = true;
        PurgeFixture.Node member = fixture.node(nonOwner(), Topologies.settled(FOUR_MEMBERS));

        member.hearsOfPurge(PurgeFence.of(7));

        assertTrue(store.logEntries.getFirst().contains(new Mutation.QuarantinePartition(P, PurgeFence.NONE)));
    }

    @Test
    void hints_that_are_not_older_than_the_purge_stay() {
        PurgeFixture.Node member = fixture.node(nonOwner(), Topologies.settled(FOUR_MEMBERS));

        member.hearsOfPurge(PurgeFence.of(7));

        assertEquals(PurgeFence.of(7), store.hintsStayFrom);
    }

    @Test
    void a_node_outside_the_ring_drops_even_its_latest_hints() {
        store.takesHintsForFresh = true;

        fixture.node(PurgeFixture.D, Topologies.settled(RING)).hearsOfPurge(PurgeFence.of(7));

        assertTrue(store.logEntries.getFirst().contains(new Mutation.DropHint(P, KEY, B)));
    }

    @ParameterizedTest
    @CsvSource({
        "PROMISED, PROMISED, quarantines",
        "CARRIED_OUT, , quarantines",
        "CARRIED_OUT, MISSED, keeps",
        "PROMISED, NONE, keeps",
        "PROMISED, , waits"
    })
    void the_other_owners_decide_whether_data_is_quarantined(
            PurgeReply.Knowledge ofB, PurgeReply.@Nullable Knowledge ofC, String expected) {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));
        owner.knowledge.put(B, ofB);
        if (ofC == null) {
            owner.down.add(C);
        } else {
            owner.knowledge.put(C, ofC);
        }
        owner.hearsOfPurge(PurgeFence.of(7));

        assertEquals(expected.equals("waits"), store.logEntries.isEmpty());
        assertEquals(expected.equals("quarantines"), store.timesMarkedIncomplete > 0);
    }

    @Test
    void an_owner_that_has_kept_its_data_is_no_witness_of_the_purge() {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(RING));
        owner.knowledge.put(B, PurgeReply.Knowledge.MISSED);
        owner.hearsOfPurge(PurgeFence.of(7));
        owner.lastWriteFinished();

        owner.purge.handle(B, new PurgeRequest.Inquiry(1, P, PurgeFence.of(7)), owner.event());
        assertEquals(new PurgeReply.PurgeStatus(1, PurgeReply.Knowledge.MISSED), store.sent.getLast());
    }

    @ParameterizedTest
    @CsvSource({"MISSED, keeps", "CARRIED_OUT, quarantines", "PROMISED, quarantines", ", waits"})
    void a_sole_owner_decides_whether_a_node_outside_the_ring_keeps_its_data(
            PurgeReply.@Nullable Knowledge ofOwner, String expected) {
        store.holds = true;
        PurgeFixture.Node outsider = fixture.node(B, Topologies.settled(ring(1, A)));
        if (ofOwner == null) {
            outsider.down.add(A);
        } else {
            outsider.knowledge.put(A, ofOwner);
        }
        outsider.hearsOfPurge(PurgeFence.of(7));

        assertEquals(expected.equals("waits"), store.logEntries.isEmpty());
        assertEquals(expected.equals("quarantines"), store.timesMarkedIncomplete > 0);
    }

    @Test
    void a_wiped_sole_owner_does_not_adopt_a_purge_that_only_others_remember() {
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(ring(1, A)));

        owner.hearsOfPurge(PurgeFence.of(7));
        owner.lastWriteFinished();

        assertEquals(PurgeFence.of(7), owner.fences.promisedFence(P));
        assertEquals(PurgeFence.NONE, owner.fences.minimumMergeFence(P), "writes since the wipe have no fence");
    }

    @Test
    void a_sole_owner_confirms_only_a_purge_that_is_on_its_disk() {
        PurgeFixture.Node owner = fixture.node(A, Topologies.settled(ring(1, A)));
        owner.fences.promiseStored(P, PurgeFence.of(7));
        PurgeRequest.Inquiry inquiry = new PurgeRequest.Inquiry(1, P, PurgeFence.of(7));

        owner.purge.handle(B, inquiry, owner.event());
        assertEquals(new PurgeReply.PurgeStatus(1, PurgeReply.Knowledge.MISSED), store.sent.getLast());

        store.persist(List.of(new Mutation.Purge(P, PurgeFence.of(7), List.of())));
        owner.purge.handle(B, inquiry, owner.event());
        assertEquals(new PurgeReply.PurgeStatus(1, PurgeReply.Knowledge.PROMISED), store.sent.getLast());
    }
}
