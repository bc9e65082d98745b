package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.item.MergedItemWrite;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Puts whose quorum is one owner. Rome has r1 and r2, Oslo has o1 and o2, and r2 is no owner. */
class SecondReplicaTest {
    private static final NodeId SELF = new NodeId("r1");
    private static final Liveness SUSPECT = new Liveness(Liveness.State.SUSPECT, true);

    private Liveness ofMissingNodes = Liveness.DOWN;
    private ClusterView view;
    private WritePlan plan;

    private void see(String... missing) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        for (String name : List.of("r1", "r2", "o1", "o2")) {
            NodeId id = new NodeId(name);
            members.put(id, new RingMember(id, name.substring(0, 1), 100));
            liveness.put(id, List.of(missing).contains(name) ? ofMissingNodes : Liveness.UP);
        }
        Topology topology =
                Topologies.settled(new Ring(1, 3, members, List.of(List.of(SELF, new NodeId("o1"), new NodeId("o2")))));
        view = viewOf(topology, liveness);
    }

    private static ClusterView viewOf(Topology topology, SortedMap<NodeId, Liveness> liveness) {
        return new ClusterView(
                topology,
                liveness,
                new TreeSet<>(),
                ClusterVersion.V1_0,
                new TreeMap<>(),
                true,
                Sites.of(topology, SELF, "", 120));
    }

    private void begin(Quorum quorum, SecondReplica secondReplica, String... missing) {
        see(missing);
        plan = new WritePlan(0, ring -> 1, quorum, secondReplica, SELF, view, new PeerLatency(16));
        answer("r1", WriteAttempt.State.STORED);
    }

    private void answer(String node, WriteAttempt.State state) {
        Objects.requireNonNull(plan.firstAt(new NodeId(node)), node + " was not asked").state = state;
        plan.update(view);
    }

    private boolean isAcknowledged() {
        return plan.isWritten() && !plan.awaitsSecondReplica(view);
    }

    @ParameterizedTest
    @CsvSource({"LOCAL, REQUIRED", "LOCAL, IF_REACHABLE", "SLOPPY, IF_REACHABLE"})
    void another_node_of_the_site_keeps_the_second_replica_while_the_link_is_cut(
            Quorum quorum, SecondReplica secondReplica) {
        begin(quorum, secondReplica, "o1", "o2");
        assertThat(isAcknowledged()).isFalse();
        answer("r2", WriteAttempt.State.STORED);
        assertThat(isAcknowledged()).isTrue();
    }

    @Test
    void the_second_replica_needs_no_answer_from_the_other_site() {
        begin(Quorum.LOCAL, SecondReplica.IF_REACHABLE);
        answer("r2", WriteAttempt.State.STORED);
        assertThat(isAcknowledged()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"REQUIRED", "IF_REACHABLE"})
    void the_other_site_keeps_the_second_replica_if_no_neighbour_is_up(SecondReplica secondReplica) {
        begin(Quorum.LOCAL, secondReplica, "r2");
        assertThat(isAcknowledged()).isFalse();
        assertThat(plan.mayCount(new NodeId("o2"))).isTrue();
        answer("o2", WriteAttempt.State.STORED);
        assertThat(isAcknowledged()).isTrue();
    }

    @Test
    void a_slow_node_is_waited_for_until_it_is_down() {
        begin(Quorum.SLOPPY, SecondReplica.IF_REACHABLE, "o1", "o2");
        answer("r2", WriteAttempt.State.LATE);
        assertThat(isAcknowledged()).isFalse();
        see("o1", "o2", "r2");
        assertThat(isAcknowledged()).isTrue();
    }

    @Test
    void a_local_put_is_not_acknowledged_with_one_replica_when_all_other_nodes_have_gone_down() {
        begin(Quorum.LOCAL, SecondReplica.REQUIRED);
        see("o1", "o2", "r2");
        List.of("o1", "o2", "r2").forEach(node -> answer(node, WriteAttempt.State.LATE));

        assertThat(isAcknowledged()).isFalse();
    }

    @Test
    void a_local_put_is_refused_only_if_no_other_node_is_up() {
        begin(Quorum.LOCAL, SecondReplica.REQUIRED, "o1", "o2", "r2");
        assertThat(plan.findsNoSecondReplica()).isTrue();

        begin(Quorum.LOCAL, SecondReplica.REQUIRED, "o1", "r2");
        assertThat(plan.findsNoSecondReplica()).isFalse();
    }

    @Test
    void a_local_put_asks_a_suspected_neighbour_although_the_other_site_seems_up() {
        ofMissingNodes = SUSPECT;
        begin(Quorum.LOCAL, SecondReplica.REQUIRED, "r2");
        assertThat(isAcknowledged()).isFalse();

        answer("r2", WriteAttempt.State.STORED);
        assertThat(isAcknowledged()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"STORED", "LATE"})
    void a_table_asks_a_suspect_for_the_second_replica_and_waits_until_it_is_late(WriteAttempt.State outcome) {
        ofMissingNodes = SUSPECT;
        begin(Quorum.LOCAL, SecondReplica.IF_REACHABLE, "o1", "o2", "r2");
        List.of("o1", "o2").forEach(node -> answer(node, WriteAttempt.State.LATE));
        assertThat(isAcknowledged()).isFalse();

        answer("r2", outcome);
        assertThat(isAcknowledged()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"member, REQUIRED", "evicted, REQUIRED", "absent, NONE"})
    void only_a_site_of_one_node_does_without_a_second_replica(String neighbour, SecondReplica expected) {
        see();
        SortedMap<NodeId, RingMember> members = new TreeMap<>(view.ring().members());
        RingMember removed = neighbour.equals("member") ? null : members.remove(new NodeId("r2"));
        Eviction eviction = neighbour.equals("evicted") ? new Eviction(removed, new BitSet(), true) : null;
        Topology topology =
                Topologies.settled(new Ring(2, 3, members, List.of(view.ring().owners(0))).withEviction(eviction));

        assertThat(SecondReplica.of(Quorum.LOCAL, BucketProperties.defaults("b", 3), viewOf(topology, view.liveness())))
                .isEqualTo(expected);
    }

    @Test
    void a_suspicion_does_not_end_the_wait_for_a_second_replica_that_is_in_flight() {
        MiniCluster four = new MiniCluster(4, 3);
        NodeId neighbour = four.ids.get(1);
        NodeId asked = four.ids.getFirst();
        four.bucket(BucketProperties.defaults("t", 3).with(new TableDefinition("{}", false)));
        // These two can't store the replica. But they are up, so the coordinator has no reason to doubt its own view.
        four.ids.subList(2, 4).forEach(full -> four.publish(full, new Liveness(Liveness.State.UP, false)));
        four.stuckDisk = neighbour::equals;
        Key key = IntStream.range(0, 100)
                .mapToObj(n -> Key.of("t", "k" + n))
                .filter(candidate -> four.owners(candidate).contains(asked))
                .findFirst()
                .orElseThrow();
        long put = four.send(asked, four.command(key, CausalContext.EMPTY, "v").withOptions(MergedItemWrite.ANY_NODE));
        four.pass(1);

        four.publish(neighbour, SUSPECT);
        four.pass(1);
        assertThat(four.puts).doesNotContainKey(put);

        four.pass(RequestOptions.DEFAULT_TIMEOUT_MILLIS);
        assertThat(four.puts.get(put)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_client_that_chooses_one_replica_waits_for_no_other() {
        begin(Quorum.SLOPPY, SecondReplica.NONE);
        assertThat(isAcknowledged()).isTrue();
    }

    @Test
    void the_last_attempt_of_an_always_writable_table_is_not_acknowledged_while_the_other_disks_are_slow() {
        MiniCluster three = new MiniCluster(3, 3);
        three.bucket(BucketProperties.defaults("t", 3).with(new TableDefinition("{}", false)));
        NodeId asked = three.ids.getFirst();
        three.stuckDisk = node -> !node.equals(asked);
        long put = three.send(
                asked, three.command(Key.of("t", "k"), CausalContext.EMPTY, "v").withOptions(MergedItemWrite.ANY_NODE));
        three.pass(2L * RequestOptions.DEFAULT_TIMEOUT_MILLIS);
        assertThat(three.puts.get(put)).isInstanceOf(PutOutcome.Indeterminate.class);
    }
}
