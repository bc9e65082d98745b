package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.coordinator.put.WriteAttempt.State;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.testing.generators.RandomCluster;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes are named by letters: a, b and c own the key. An attempt "s>b" is a hint at s for b. */
class WritePlanTest {
    private static final Liveness SUSPECT = new Liveness(Liveness.State.SUSPECT, true);
    private static final Topology SETTLED = Topologies.settled(ring(1, "abc"));
    /** d replaces c. */
    private static final Topology CHANGING = changing(ring(1, "abc"), ring(2, "abd"));

    private final PeerLatency latency = new PeerLatency(1);
    private ClusterView view;
    private WritePlan plan;

    private void begin(Topology topology, String self, int w, boolean strict, String up, String suspects) {
        view = view(topology, up, suspects);
        plan = new WritePlan(
                0,
                any -> w,
                strict ? Quorum.STRICT : Quorum.SLOPPY,
                SecondReplica.NONE,
                new NodeId(self),
                view,
                latency);
    }

    private void begin(Topology topology, String self, int w, String up) {
        begin(topology, self, w, false, up, "");
    }

    private List<String> attempts() {
        return plan.attempts().stream().map(WritePlanTest::name).toList();
    }

    private static String name(WriteAttempt attempt) {
        return attempt.isHint ? attempt.node + ">" + attempt.owner : attempt.node.name();
    }

    private void set(State state, String... names) {
        for (String name : names) {
            plan.attempts().get(attempts().indexOf(name)).state = state;
            plan.update(view);
        }
    }

    @Test
    void healthy_owners_get_the_version_and_w_of_them_make_it_written() {
        begin(SETTLED, "a", 2, "abcst");
        set(State.STORED, "c");
        assertThat(plan.isWritten()).isFalse();
        set(State.STORED, "a");
        assertThat(plan.isWritten()).isTrue();
        assertThat(attempts()).containsExactly("a", "b", "c");
    }

    @Test
    void the_next_node_replaces_one_that_is_down_late_or_refuses() {
        begin(SETTLED, "a", 2, "abst");
        assertThat(attempts()).containsExactly("a", "b", "s>c");
        set(State.LATE, "s>c");
        set(State.REFUSED, "b");
        assertThat(attempts()).containsExactly("a", "b", "s>c", "t>c", "a>b");
    }

    @Test
    void a_strict_put_has_no_fallbacks_and_counts_no_hints() {
        begin(SETTLED, "s", 2, true, "abst", "");
        assertThat(attempts()).containsExactly("a", "b", "s>c");
        set(State.STORED, "a", "s>c");
        assertThat(plan.isWritten()).isFalse();
    }

    @Test
    void the_hint_of_a_coordinator_that_owns_nothing_counts_only_when_its_owner_has_failed() {
        begin(SETTLED, "t", 2, "abcst");
        set(State.STORED, "t>a", "b");
        assertThat(plan.isWritten()).isFalse();
        set(State.LATE, "a");
        assertThat(plan.isWritten()).isTrue();
    }

    @Test
    void a_late_owner_takes_its_place_back_and_its_fallback_takes_another_one() {
        begin(SETTLED, "a", 3, "abs");
        set(State.STORED, "a", "s>c");
        set(State.LATE, "b");
        view = view(SETTLED, "acs", "");
        plan.update(view);
        set(State.STORED, "c");
        assertThat(plan.leastFilled().filled())
                .as("c and the hint for c are one replica")
                .isEqualTo(2);
        set(State.STORED, "s>b");
        assertThat(plan.isWritten()).isTrue();
    }

    @Test
    void a_suspect_is_asked_when_the_others_are_too_few() {
        begin(SETTLED, "a", 2, false, "ab", "c");
        assertThat(attempts()).containsExactly("a", "b", "a>c");
        set(State.LATE, "b");
        assertThat(attempts()).contains("c");
    }

    @Test
    void a_node_with_too_many_unanswered_messages_is_not_asked() {
        latency.sent(new NodeId("b"), RequestKind.STORE, 0);
        latency.sent(new NodeId("s"), RequestKind.STORE, 0);
        begin(SETTLED, "a", 3, "abcs");
        assertThat(attempts()).containsExactly("a", "c", "a>b");
        assertThat(plan.tooFewNodes()).isEqualTo(2);
    }

    @Test
    void while_the_ring_changes_w_of_the_old_and_w_of_the_new_owners_are_needed() {
        begin(CHANGING, "a", 2, "abcdst");
        set(State.STORED, "a", "c");
        assertThat(plan.isWritten()).isFalse();
        set(State.STORED, "d");
        assertThat(plan.isWritten()).isTrue();
        assertThat(plan.replicas()).isEqualTo(3);
    }

    @Test
    void an_owner_in_one_ring_takes_a_place_in_the_other_only_if_no_other_node_is_left() {
        begin(CHANGING, "a", 2, "acds");
        assertThat(attempts()).containsExactly("a", "c", "d", "s>b");
        begin(CHANGING, "c", 2, "cd");
        assertThat(attempts()).containsExactly("c", "d", "c>a", "d>b");
        set(State.STORED, "c", "c>a");
        assertThat(plan.leastFilled().filled()).as("one node is one replica").isEqualTo(1);
        assertThat(plan.replicas()).isEqualTo(1);
    }

    @Test
    void the_place_of_an_owner_that_has_ended_the_change_needs_no_replica() {
        begin(CHANGING, "a", 2, "abcd");
        set(State.STORED, "a", "d");
        assertThat(plan.isWritten()).isFalse();
        set(State.FORMER_OWNER, "c");
        assertThat(plan.isWritten()).isTrue();
    }

    @Test
    void after_a_change_of_the_ring_only_the_remaining_owners_count() {
        for (String remaining : List.of("abc", "abd")) {
            begin(CHANGING, "a", 2, "abcd");
            set(State.STORED, "a", "c");
            plan.ringChanged(Topologies.settled(ring(remaining.equals("abc") ? 1 : 2, remaining)));
            plan.update(view);
            assertThat(plan.isWritten()).isEqualTo(remaining.equals("abc"));
        }
    }

    @Test
    void a_node_that_has_refused_as_an_owner_is_the_last_fallback_once_it_owns_the_key_no_more() {
        for (String former : List.of("c", "d")) {
            begin(CHANGING, "a", 2, "abcds");
            set(State.STORED, "a", former.equals("c") ? "d" : "c");
            plan.ringChanged(former.equals("c") ? Topologies.settled(ring(2, "abd")) : SETTLED);
            set(State.REFUSED, former);
            set(State.LATE, "b");
            assertThat(attempts()).endsWith("s>b");
            set(State.LATE, "s>b");
            assertThat(attempts()).contains(former + ">b");
        }
    }

    @Test
    void a_growing_cluster_needs_all_old_owners_if_they_are_fewer_than_w() {
        begin(changing(ring(1, "a"), ring(2, "abc")), "a", 2, "abc");
        set(State.STORED, "b", "c");
        assertThat(plan.isWritten()).isFalse();
        set(State.STORED, "a");
        assertThat(plan.isWritten()).isTrue();
    }

    @Test
    void while_the_owners_become_fewer_a_majority_of_the_old_ones_is_still_needed() {
        Ring five = ring(1, "abcde");
        view = view(changing(new Ring(1, 5, five.members(), five.owners()), ring(2, "abc")), "abcde", "");
        plan = new WritePlan(0, Ring::majority, Quorum.SLOPPY, SecondReplica.NONE, new NodeId("a"), view, latency);
        set(State.STORED, "a", "b");
        assertThat(plan.isWritten()).isFalse();
        set(State.STORED, "e");
        assertThat(plan.isWritten()).isTrue();
    }

    /** The view says nothing true: the nodes that answer are up or suspected, and so are those that stay silent. */
    @Test
    void a_put_is_written_exactly_if_w_nodes_answer_in_any_order_and_every_owner_gets_it() {
        List<Topology> topologies = LongStream.range(0, 300)
                .mapToObj(seed -> randomChange(seed, new Random(seed)))
                .toList();
        for (int seed = 0; seed < 3_000; seed++) {
            Topology topology = topologies.get(seed / 10);
            Random random = new Random(seed);
            int partition = random.nextInt(topology.settled().partitions());
            List<NodeId> members = List.copyOf(topology.members());
            NodeId self = members.get(random.nextInt(members.size()));
            List<NodeId> answering = members.stream()
                    .filter(node -> node.equals(self) || random.nextInt(3) == 0)
                    .toList();
            int w = 1 + random.nextInt(topology.quorums(partition).getLast().size());

            view = randomView(topology, answering, random);
            plan = new WritePlan(partition, any -> w, Quorum.SLOPPY, SecondReplica.NONE, self, view, latency);
            answerInRandomOrder(topology, answering, random);

            assertThat(plan.isWritten()).as("seed %d: %s", seed, attempts()).isEqualTo(answering.size() >= w);
            assertThat(plan.attempts().stream()
                            .filter(WriteAttempt::hasSucceeded)
                            .map(attempt -> attempt.owner))
                    .as("seed %d: %s", seed, attempts())
                    .containsAll(topology.owners(partition));
        }
    }

    @ParameterizedTest
    @CsvSource({"abdst, s>c", "abcst, s>d"})
    void an_owner_in_only_one_of_the_rings_gets_a_fallback_too(String up, String hint) {
        begin(CHANGING, "a", 3, up);

        assertThat(attempts()).contains(hint);
    }

    private void answerInRandomOrder(Topology topology, List<NodeId> answering, Random random) {
        while (true) {
            List<WriteAttempt> pending = plan.attempts().stream()
                    .filter(attempt -> attempt.state == State.PLANNED
                            || (attempt.state == State.LATE && answering.contains(attempt.node)))
                    .toList();
            if (pending.isEmpty()) {
                return;
            }
            WriteAttempt attempt = pending.get(random.nextInt(pending.size()));
            attempt.state = answering.contains(attempt.node) && random.nextBoolean() ? State.STORED : State.LATE;
            view = random.nextInt(4) == 0 ? randomView(topology, answering, random) : view;
            plan.update(view);
        }
    }

    private static ClusterView randomView(Topology topology, List<NodeId> answering, Random random) {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        for (NodeId node : topology.members()) {
            int choices = answering.contains(node) ? 2 : 3;
            liveness.put(node, List.of(Liveness.UP, SUSPECT, Liveness.DOWN).get(random.nextInt(choices)));
        }
        return Views.of(topology, liveness);
    }

    private static Topology randomChange(long seed, Random random) {
        RandomCluster cluster =
                new RandomCluster(seed, 3 + random.nextInt(7), 1 + random.nextInt(3), random.nextBoolean());
        List<RingMember> before = new ArrayList<>(cluster.members());
        List<RingMember> after = new ArrayList<>(before);
        for (int i = random.nextInt(3); i > 0; i--) {
            before.remove(random.nextInt(before.size()));
        }
        for (int i = random.nextInt(2); i > 0; i--) {
            after.remove(random.nextInt(after.size()));
        }
        Ring settled = Claim.first(16, 1 + random.nextInt(4), before);
        return changing(settled, Claim.change(settled, after));
    }

    private static ClusterView view(Topology topology, String up, String suspects) {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ids(up).forEach(node -> liveness.put(node, Liveness.UP));
        ids(suspects).forEach(node -> liveness.put(node, SUSPECT));
        return Views.of(topology, liveness);
    }

    private static Topology changing(Ring settled, Ring target) {
        Proposal proposal = new Proposal(1, target.members().firstKey(), settled.version(), target, new TreeSet<>());
        return Topologies.of(1, settled, proposal, Phase.PREPARED, true, new BitSet());
    }

    /** A ring of one partition, in which s and t own nothing. */
    private static Ring ring(long version, String owners) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        ids(owners.length() == 1 ? owners : owners + "st").forEach(id -> members.put(id, new RingMember(id, "z", 100)));
        return new Ring(version, 3, members, List.of(ids(owners)));
    }

    private static List<NodeId> ids(String letters) {
        return letters.chars()
                .mapToObj(letter -> new NodeId(Character.toString(letter)))
                .toList();
    }
}
