package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.A;
import static dev.gramme.protocol.tombstone.PurgeFixture.B;
import static dev.gramme.protocol.tombstone.PurgeFixture.D;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.P;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member answers the purge rounds of another node. */
class PurgeParticipantTest {
    private static final KeyDigest CANDIDATE = new KeyDigest(KEY, 3);

    private final PurgeFixture fixture = new PurgeFixture();
    private final RecordingPurgeStore store = fixture.store;

    @Test
    void a_member_promises_only_if_the_leader_knows_all_nodes() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.purge.handle(B, new PurgeRequest.Ask(1, P, RING.hash(), List.of(CANDIDATE)), member.event());
        long bootId = ((PurgeReply.Keys) store.sent.getLast()).bootId();
        PurgeRequest.Raise raise =
                new PurgeRequest.Raise(1, P, RING.hash(), PurgeFence.of(9), PurgeFence.NONE, bootId, false);
        member.nonMembers.add(D);

        member.purge.handle(B, raise, member.event());
        assertEquals(new PurgeReply.Done(1, ReplicaStatus.NOT_OWNER, PurgeFence.NONE, false), store.sent.getLast());
        assertEquals(List.of(), store.logEntries);

        member.nonMembers.remove(D);
        member.purge.handle(B, raise, member.event());
        assertEquals(List.of(List.of(new Mutation.PromiseFence(P, PurgeFence.of(9)))), store.logEntries);
    }

    @Test
    void a_member_promises_as_soon_as_its_older_requests_are_over() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.purge.handle(B, new PurgeRequest.Ask(1, P, RING.hash(), List.of(CANDIDATE)), member.event());
        long bootId = ((PurgeReply.Keys) store.sent.getLast()).bootId();
        store.hasOlderRequests = true;
        member.purge.handle(
                B,
                new PurgeRequest.Raise(1, P, RING.hash(), PurgeFence.of(9), PurgeFence.NONE, bootId, false),
                member.event());
        member.purge.tick(member.event());
        assertEquals(List.of(), store.logEntries);

        store.hasOlderRequests = false;
        member.purge.tick(member.event());
        assertEquals(List.of(List.of(new Mutation.PromiseFence(P, PurgeFence.of(9)))), store.logEntries);

        member.lastWriteFinished();
        assertEquals(new PurgeReply.Done(1, ReplicaStatus.OK, PurgeFence.of(9), false), store.sent.getLast());
    }

    @Test
    void a_member_does_not_promise_in_an_event_that_may_have_left_a_hint() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.purge.handle(B, new PurgeRequest.Ask(1, P, RING.hash(), List.of(CANDIDATE)), member.event());
        long bootId = ((PurgeReply.Keys) store.sent.getLast()).bootId();
        store.hasJustWritten = true;
        member.purge.handle(
                B,
                new PurgeRequest.Raise(1, P, RING.hash(), PurgeFence.of(9), PurgeFence.NONE, bootId, false),
                member.event());
        assertEquals(List.of(), store.logEntries);

        store.hasJustWritten = false;
        member.purge.tick(member.event());
        assertEquals(List.of(List.of(new Mutation.PromiseFence(P, PurgeFence.of(9)))), store.logEntries);
    }

    @Test
    void a_request_that_is_not_repeated_is_forgotten() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.purge.handle(B, new PurgeRequest.Ask(1, P, RING.hash(), List.of(CANDIDATE)), member.event());
        long bootId = ((PurgeReply.Keys) store.sent.getLast()).bootId();
        store.hasOlderRequests = true;
        member.purge.handle(
                B,
                new PurgeRequest.Raise(1, P, RING.hash(), PurgeFence.of(9), PurgeFence.NONE, bootId, false),
                member.event());
        store.hasOlderRequests = false;
        member.nanos += 2_000_000L * PurgeRounds.RETRY_MILLIS;
        member.purge.tick(member.event());
        assertEquals(List.of(), store.logEntries);
    }

    @Test
    void an_owner_tells_a_joining_node_no_fence_that_may_stem_from_a_restored_disk() {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, joining(RING));
        assertEquals(ReplicaStatus.NOT_OWNER, askAsJoiningNode(owner).status(), "no other owner has answered");

        owner.ownerAnswers(B, PurgeFence.of(9), PurgeFence.of(9));
        assertEquals(ReplicaStatus.NOT_OWNER, askAsJoiningNode(owner).status(), "it has missed a purge");

        owner.retry();
        owner.lastWriteFinished();
        assertEquals(PurgeFence.of(9), askAsJoiningNode(owner).fence());
    }

    @Test
    void a_restored_owner_tells_a_joining_node_the_fence_of_an_owner_that_has_promised_and_not_purged() {
        store.holds = true;
        PurgeFixture.Node owner = fixture.node(A, joining(RING));
        owner.ownerAnswers(B, PurgeFence.of(9), PurgeFence.NONE);

        assertEquals(PurgeFence.of(9), askAsJoiningNode(owner).fence(), "the third owner may have purged under it");
    }

    private PurgeReply.Keys askAsJoiningNode(PurgeFixture.Node owner) {
        long ring = joining(RING).latest().hash();
        owner.purge.handle(D, new PurgeRequest.Ask(1, P, ring, List.of()), owner.event());
        return (PurgeReply.Keys) store.sent.getLast();
    }

    @Test
    void a_node_that_does_not_purge_asks_and_awaits_nobody_and_tells_leaders_so() {
        fixture.limits = PurgeLimits.DEFAULT.withAge(0);
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.retry();
        assertTrue(joiningNode.purge.knowsFences());
        assertEquals(PurgeFence.NONE, joiningNode.fences.minimumMergeFence(P));
        assertEquals(PurgeFence.NONE, joiningNode.fences.minimumHintFence(P));

        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.retry();
        member.purge.handle(B, new PurgeRequest.Ask(1, P, RING.hash(), List.of(CANDIDATE)), member.event());
        member.purge.handle(
                B,
                new PurgeRequest.Raise(1, P, RING.hash(), PurgeFence.of(9), PurgeFence.NONE, 0, false),
                member.event());

        assertEquals(
                List.of(new PurgeReply.Keys(
                        1, ReplicaStatus.NOT_COLLECTING, PurgeFence.NONE, PurgeFence.NONE, 0, List.of())),
                store.sent);
        assertEquals(List.of(), store.logEntries);
    }
}
