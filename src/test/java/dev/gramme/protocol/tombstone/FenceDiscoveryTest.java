package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.A;
import static dev.gramme.protocol.tombstone.PurgeFixture.B;
import static dev.gramme.protocol.tombstone.PurgeFixture.C;
import static dev.gramme.protocol.tombstone.PurgeFixture.D;
import static dev.gramme.protocol.tombstone.PurgeFixture.FOUR_MEMBERS;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.P;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.changing;
import static dev.gramme.protocol.tombstone.PurgeFixture.joining;
import static dev.gramme.protocol.tombstone.PurgeFixture.nonOwner;
import static dev.gramme.protocol.tombstone.PurgeFixture.ring;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New owners and joining nodes learn which purges there have been. */
class FenceDiscoveryTest {
    private final PurgeFixture fixture = new PurgeFixture();
    private final RecordingPurgeStore store = fixture.store;

    @Test
    void a_joining_node_accepts_nothing_until_an_owner_has_answered_and_is_prepared_when_all_have() {
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.purge.tick(joiningNode.event());
        assertEquals(PurgeFence.HIGHEST, joiningNode.fences.minimumHintFence(P));
        assertEquals(PurgeFence.HIGHEST, joiningNode.fences.minimumMergeFence(P));
        assertFalse(joiningNode.purge.knowsFences());

        joiningNode.ownerAnswers(A, PurgeFence.of(9), PurgeFence.NONE);
        assertEquals(
                List.of(new Mutation.DropHint(P, KEY, B), new Mutation.PromiseFence(P, PurgeFence.of(9))),
                store.logEntries.getFirst());
        assertEquals(PurgeFence.HIGHEST, joiningNode.fences.minimumMergeFence(P), "the promise is not durable yet");
        joiningNode.lastWriteFinished();

        assertEquals(PurgeFence.of(9), joiningNode.fences.minimumMergeFence(P));
        assertFalse(joiningNode.purge.knowsFences());
    }

    @Test
    void a_joining_node_drops_hints_from_before_a_purge_whatever_the_owners_know() {
        store.takesHintsForFresh = true;
        store.promised = PurgeFence.of(5);
        store.keepsHints = true;
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.purge.tick(joiningNode.event());
        for (NodeId owner : List.of(A, B, C)) {
            joiningNode.ownerAnswers(owner, PurgeFence.of(5), PurgeFence.of(5));
            joiningNode.knowledge.put(owner, PurgeReply.Knowledge.MISSED);
        }

        joiningNode.hearsOfPurge(PurgeFence.of(9));

        assertEquals(
                new Mutation.DropHint(P, KEY, B), store.logEntries.getLast().getFirst());
    }

    /** An owner may use a higher fence than this node has promised, after a round that was given up. */
    @Test
    void a_joining_node_keeps_its_hints_if_no_owner_has_purged_anything_since_its_last_promise() {
        store.promised = PurgeFence.of(5);
        store.keepsHints = true;
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.purge.tick(joiningNode.event());
        joiningNode.ownerAnswers(A, PurgeFence.of(9), PurgeFence.NONE);
        joiningNode.ownerAnswers(B, PurgeFence.of(9), PurgeFence.of(5));
        assertEquals(PurgeFence.HIGHEST, joiningNode.fences.minimumHintFence(P));
        joiningNode.ownerAnswers(C, PurgeFence.of(5), PurgeFence.of(5));

        assertEquals(List.of(), store.logEntries);
        assertEquals(PurgeFence.of(5), joiningNode.fences.minimumHintFence(P));
    }

    @Test
    void a_joining_node_drops_its_hints_if_an_owner_has_purged_something_since_its_last_promise() {
        store.promised = PurgeFence.of(5);
        store.keepsHints = true;
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.purge.tick(joiningNode.event());
        joiningNode.ownerAnswers(A, PurgeFence.of(9), PurgeFence.NONE);
        joiningNode.ownerAnswers(B, PurgeFence.of(9), PurgeFence.NONE);
        joiningNode.ownerAnswers(C, PurgeFence.of(9), PurgeFence.of(9));

        assertTrue(store.logEntries.getFirst().contains(new Mutation.DropHint(P, KEY, B)));
    }

    @Test
    void a_new_owner_adopts_the_highest_purged_fence_of_all_owners_and_never_its_own_promise() {
        store.promised = PurgeFence.of(9);
        List<NodeId> owners = FOUR_MEMBERS.owners(P);
        List<RingMember> remaining = FOUR_MEMBERS.members().values().stream()
                .filter(member -> !member.id().equals(owners.get(1)))
                .toList();
        Proposal proposal = new Proposal(
                1, owners.get(0), FOUR_MEMBERS.version(), Claim.change(FOUR_MEMBERS, remaining), new TreeSet<>());
        PurgeFixture.Node member = fixture.node(nonOwner(), changing(FOUR_MEMBERS, proposal));
        member.purge.tick(member.event());
        assertEquals(
                PurgeFence.of(9),
                member.fences.minimumMergeFence(P),
                "nothing is purged that this node has not promised");
        assertEquals(PurgeFence.NONE, member.fences.purgedFence(P));

        member.ownerAnswers(owners.get(0), PurgeFence.of(9), PurgeFence.NONE);
        member.ownerAnswers(owners.get(1), PurgeFence.of(9), PurgeFence.of(5));
        member.ownerAnswers(owners.get(2), PurgeFence.of(9), PurgeFence.NONE);
        member.purge.tick(member.event());

        assertEquals(List.of(List.of(new Mutation.Purge(P, PurgeFence.of(5), List.of()))), store.logEntries);
        assertFalse(member.purge.knowsFences());
        member.lastWriteFinished();
        member.purge.tick(member.event());
        assertTrue(member.purge.knowsFences());
        assertEquals(PurgeFence.of(5), member.fences.minimumMergeFence(P));
    }

    @Test
    void a_founder_that_lost_its_disk_asks_the_owners_of_the_ring_that_it_learns() {
        Ring first = PurgeFixture.ring(1, A);
        PurgeFixture.Node founder = fixture.node(A, Topologies.settled(first));
        founder.pass(100);

        founder.adopts(Topologies.settled(
                Claim.change(first, List.copyOf(RING.members().values()))));
        founder.pass(10);
        founder.ownerAnswers(B, PurgeFence.of(9), PurgeFence.of(9));
        founder.retry();

        assertEquals(PurgeFence.of(9), founder.fences.promisedFence(P));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_that_lost_its_disk_still_asks_after_a_ring_change_is_proposed_or_withdrawn(boolean isProposed) {
        Topology settled = Topologies.settled(RING);
        PurgeFixture.Node member = fixture.node(A, isProposed ? settled : joining(RING));

        member.adopts(isProposed ? joining(RING) : settled);
        member.pass(10);
        member.ownerAnswers(B, PurgeFence.of(9), PurgeFence.of(9));
        member.retry();

        assertEquals(PurgeFence.of(9), member.fences.promisedFence(P));
    }

    @Test
    void a_member_that_has_all_its_answers_does_not_ask_again_when_a_ring_change_is_proposed() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        List.of(B, C).forEach(owner -> member.ownerAnswers(owner, PurgeFence.NONE, PurgeFence.NONE));
        store.sent.clear();

        member.adopts(joining(RING));
        member.pass(100);

        assertThat(store.sent).isEmpty();
    }

    @Test
    void questions_are_repeated_ever_more_rarely_and_late_answers_to_the_first_still_count() {
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        List<PurgeRequest.Ask> questions = new ArrayList<>();
        for (int millis = 0; millis < 10_000; millis += 10) {
            joiningNode.nanos = millis * 1_000_000L;
            joiningNode.purge.tick(joiningNode.event());
        }
        store.sent.forEach(message -> questions.add((PurgeRequest.Ask) message));
        List<NodeId> owners = List.of(A, B, C);
        assertTrue(questions.size() < owners.size() * 30, questions.size() + " questions in 10 s");
        assertTrue(questions.size() > owners.size() * 10, questions.size() + " questions in 10 s");

        for (int i = 0; i < owners.size(); i++) {
            joiningNode.purge.replied(
                    owners.get(i),
                    new PurgeReply.Keys(
                            questions.get(i).id(), ReplicaStatus.OK, PurgeFence.of(9), PurgeFence.NONE, 1, List.of()),
                    joiningNode.event());
        }
        joiningNode.lastWriteFinished();
        joiningNode.retry();

        assertTrue(joiningNode.purge.knowsFences());
    }

    @Test
    void after_its_disk_was_full_a_joining_node_reads_one_partition_per_event() {
        int partitions = 8;
        PurgeFixture.Node joiningNode = fixture.node(D, joining(ring(partitions, A, B, C)));
        joiningNode.purge.tick(joiningNode.event());
        store.writable = false;
        joiningNode.ownerAnswers(A, PurgeFence.of(9), PurgeFence.NONE);
        joiningNode.purge.tick(joiningNode.event());
        assertEquals(0, store.hintScans);

        store.writable = true;
        for (int p = 0; p < partitions; p++) {
            joiningNode.purge.tick(joiningNode.event());
            assertEquals(p + 1, store.hintScans);
            assertTrue(store.logEntries.get(p).contains(new Mutation.PromiseFence(p, PurgeFence.of(9))));
        }
    }

    @Test
    void later_answers_correct_a_first_one_that_is_too_low() {
        PurgeFixture.Node joiningNode = fixture.node(D, joining(RING));
        joiningNode.purge.tick(joiningNode.event());
        joiningNode.ownerAnswers(A, PurgeFence.of(3), PurgeFence.NONE);
        joiningNode.ownerAnswers(B, PurgeFence.of(9), PurgeFence.of(9));
        joiningNode.ownerAnswers(C, PurgeFence.of(9), PurgeFence.of(9));

        for (int i = 0; i < 4; i++) {
            joiningNode.lastWriteFinished();
            joiningNode.retry();
        }

        assertTrue(joiningNode.purge.knowsFences());
        assertTrue(joiningNode.fences.fence(P).isAtLeast(PurgeFence.of(9)));
    }

    @Test
    void a_sign_of_a_missed_purge_ends_the_wait_between_questions() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.down.addAll(List.of(B, C));
        member.pass(10_000);
        member.down.clear();
        store.sent.clear();
        member.pass(10);
        assertEquals(List.of(), store.sent);

        member.purge.askForFencesNow();
        member.pass(10);

        assertEquals(2, store.sent.size(), "questions to the other owners");
    }

    @Test
    void an_owner_that_returns_after_a_long_time_is_asked_at_once() {
        PurgeFixture.Node member = fixture.node(A, Topologies.settled(RING));
        member.down.addAll(List.of(B, C));
        member.pass(30_000);
        store.sent.clear();

        member.down.remove(B);
        member.purge.viewChanged(member.event());
        assertThat(store.sent).hasSize(1);

        member.purge.viewChanged(member.event());
        assertThat(store.sent).as("no further owner has returned").hasSize(1);
    }

    @Test
    void a_joining_node_with_older_data_accepts_nothing_until_that_is_durably_quarantined() {
        store.holds = true;
        store.logEntriesOfHints = 1;
        store.canMarkIncomplete = false;
        PurgeFixture.Node node = fixture.node(D, joining(RING));
        List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.of(9)));
        node.lastWriteFinished();
        node.pass(20);
        assertThat(store.logEntries).containsExactly(List.of(new Mutation.DropHint(P, KEY, B)));

        store.canMarkIncomplete = true;
        node.pass(10);
        assertEquals(PurgeFence.HIGHEST, node.fences.minimumMergeFence(P));
        assertThat(store.logEntries.getLast()).contains(new Mutation.QuarantinePartition(P));
        node.lastWriteFinished();
        assertEquals(PurgeFence.of(9), node.fences.minimumMergeFence(P));
    }

    @Test
    void a_new_owner_is_not_prepared_until_its_log_has_taken_the_purged_fence() {
        store.promised = PurgeFence.of(9);
        PurgeFixture.Node node = fixture.node(D, joining(RING));
        List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.of(9)));
        node.pass(10);
        assertFalse(node.purge.knowsFences());

        node.lastWriteFinished();
        node.pass(10);
        assertTrue(node.purge.knowsFences());
    }

    @Test
    void a_joining_node_does_not_quarantine_its_states_unless_an_owner_has_purged_something() {
        store.holds = true;
        PurgeFixture.Node node = fixture.node(D, joining(RING));

        List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.NONE));
        node.pass(20);

        assertThat(store.logEntries).isEmpty();
    }

    @Test
    void a_first_promise_holds_so_that_its_purge_does_not_count_as_missed() {
        PurgeFixture.Node node = fixture.node(D, joining(RING));
        node.ownerAnswers(A, PurgeFence.of(9), PurgeFence.NONE);
        node.lastWriteFinished();

        node.fences.observe(P, PurgeFence.NONE, PurgeFence.of(9));

        assertEquals(0, node.fences.missedPurges());
        assertEquals(PurgeFence.of(9), node.fences.promisedFence(P));
    }

    @Test
    void an_owner_that_refuses_the_question_has_not_said_that_nothing_was_purged() {
        PurgeFixture.Node node = fixture.node(D, joining(RING));

        for (Message question : List.copyOf(store.sent)) {
            PurgeReply refusal = new PurgeReply.Keys(
                    ((PurgeRequest.Ask) question).id(),
                    ReplicaStatus.NOT_OWNER,
                    PurgeFence.NONE,
                    PurgeFence.NONE,
                    0,
                    List.of());
            List.of(A, B, C).forEach(owner -> node.purge.replied(owner, refusal, node.event()));
        }
        node.pass(20);

        assertThat(store.sent).isNotEmpty();
        assertEquals(PurgeFence.HIGHEST, node.fences.minimumMergeFence(P));
        assertFalse(node.purge.knowsFences());
    }

    @Test
    void late_answers_about_a_withdrawn_change_do_not_count_because_the_owners_may_have_purged_since() {
        PurgeFixture.Node node = fixture.node(D, joining(RING));
        List<Message> earlier = List.copyOf(store.sent);
        proposeAgain(node);
        store.sent.retainAll(earlier);

        List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.NONE, PurgeFence.NONE));
        node.pass(20);

        assertThat(earlier).isNotEmpty();
        assertFalse(node.purge.knowsFences());
    }

    @Test
    void a_new_owner_stores_the_purged_fence_again_because_a_withdrawal_has_dropped_it_with_the_partition() {
        store.promised = PurgeFence.of(9);
        PurgeFixture.Node node = fixture.node(D, joining(RING));
        for (int change = 0; change < 2; change++) {
            store.logEntries.clear();
            List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.of(9)));
            node.pass(10);

            assertThat(store.logEntries).containsExactly(List.of(new Mutation.Purge(P, PurgeFence.of(9), List.of())));
            node.lastWriteFinished();
            proposeAgain(node);
        }
    }

    private static void proposeAgain(PurgeFixture.Node node) {
        node.adopts(Topologies.settled(RING));
        node.adopts(
                changing(RING, new Proposal(2, A, RING.version(), joining(RING).target(), new TreeSet<>())));
    }

    @Test
    void a_joining_node_takes_no_hints_for_other_partitions_either_until_it_knows_their_fences() {
        Ring settled = ring(8, A, B, C);
        Ring target = Claim.change(settled, List.copyOf(FOUR_MEMBERS.members().values()));

        PurgeFixture.Node node =
                fixture.node(D, changing(settled, new Proposal(1, A, settled.version(), target, new TreeSet<>())));

        assertThat(IntStream.range(0, 8))
                .anyMatch(p -> !target.owns(D, p))
                .allMatch(p -> node.fences.minimumHintFence(p).equals(PurgeFence.HIGHEST));
    }

    @Test
    void the_answers_of_all_owners_do_not_replace_a_first_promise_that_is_not_durable() {
        PurgeFixture.Node node = fixture.node(D, joining(RING));

        List.of(A, B, C).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.NONE));
        node.pass(20);

        assertEquals(PurgeFence.HIGHEST, node.fences.minimumHintFence(P));
        assertFalse(node.purge.knowsFences());
    }

    @Test
    void a_new_owner_that_has_missed_a_purge_is_not_prepared_while_it_holds_older_data() {
        store.promised = PurgeFence.of(3);
        store.holds = true;
        Ring target = Claim.change(FOUR_MEMBERS, 4, FOUR_MEMBERS.members().values());
        PurgeFixture.Node node = fixture.node(
                nonOwner(),
                changing(FOUR_MEMBERS, new Proposal(1, A, FOUR_MEMBERS.version(), target, new TreeSet<>())));

        FOUR_MEMBERS.owners(P).forEach(owner -> node.ownerAnswers(owner, PurgeFence.of(9), PurgeFence.of(9)));
        node.pass(20);

        assertThat(store.logEntries).isEmpty();
        assertFalse(node.purge.knowsFences());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_node_that_replaces_dead_owners_does_not_wait_for_them(int dead) {
        List<NodeId> owners = List.of(B, A, C);
        Proposal proposal = new Proposal(
                1,
                D,
                RING.version(),
                Claim.change(
                        RING,
                        Stream.concat(Stream.of(D), owners.stream().skip(dead))
                                .map(PurgeFixture::member)
                                .toList()),
                new TreeSet<>(owners.subList(0, dead)));
        PurgeFixture.Node node = fixture.node(D, changing(RING, proposal));

        owners.stream().skip(dead).forEach(owner -> node.ownerAnswers(owner, PurgeFence.NONE, PurgeFence.NONE));
        node.pass(20);

        assertTrue(node.purge.knowsFences());
    }
}
