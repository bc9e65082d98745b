package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.ControlEvent.StorageObserved;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.protocol.controlplane.transition.EvictionStatus.Stage;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Of four members, n3 alone lacks a partition of 1,000 MiB. All other partitions are empty. */
class RoomForAutomaticChangesTest extends EvictionFixture {
    private static final long MIB = 1 << 20;
    private static final int LARGE_MIB = 1_000;

    /** For the partition, a copy of its file, the reserve and the margin. */
    private static final int ENOUGH_MIB = 2_400;

    private final int large;

    RoomForAutomaticChangesTest() {
        start("aaaa", PERIOD_SECONDS);
        Ring ring = topology().settled();
        large = IntStream.range(0, ring.partitions())
                .filter(p -> !ring.owns(node(3), p))
                .findFirst()
                .orElseThrow();
        IntStream.of(1, 2, 4).forEach(number -> setDisk(number, LARGE_MIB, 1 << 20));
        setDisk(3, 0, ENOUGH_MIB);
    }

    private void setDisk(int number, int heldMib, int freeMib) {
        List<Long> sizes = IntStream.range(0, topology().settled().partitions())
                .mapToObj(p -> p == large ? heldMib * MIB : 0)
                .toList();
        storage.put(node(number), new StorageObserved(false, new StorageReport(freeMib * MIB, sizes, new BitSet())));
    }

    private void assertNothingStarts() {
        for (int second = 0; second < 2 * LONG_SECONDS; second++) {
            run(1);
            assertThat(topology().latest().version()).isOne();
        }
    }

    @Test
    void an_eviction_waits_until_the_receiver_has_room_for_the_real_partition() {
        setDisk(3, 0, 1_500);
        cluster.kill(4);
        assertNothingStarts();
        assertWaits(Stage.DUE, "n3 would receive about 1000");

        setDisk(3, 0, ENOUGH_MIB);
        run(LONG_SECONDS);
        assertThat(topology().settled().evicted()).isEqualTo(node(4));
    }

    @Test
    void an_operators_plan_has_the_real_sizes() {
        stage(Kind.LEAVE, 4);
        run(1);
        cluster.at(2).handle(new ControlEvent.Administer(1, new ClusterCommand.Survey()));
        run(1);
        RingPlan plan = Objects.requireNonNull(ask(new ClusterCommand.Plan()).plan());
        assertThat(plan.shares())
                .extracting(RingPlan.Share::bytesToReceive)
                .containsExactly(0L, 0L, LARGE_MIB * MIB, 0L);
    }

    @Test
    void a_file_that_is_being_copied_does_not_count_twice() {
        transfers = false;
        kill(4);
        setDisk(3, 0, ENOUGH_MIB - LARGE_MIB);
        run(5);
        assertWaits(Stage.COPYING, "copying");
    }

    @Test
    void an_eviction_is_withdrawn_while_something_else_takes_the_room() {
        transfers = false;
        stage(Kind.WEIGHT, 1);
        kill(4);
        setDisk(3, 0, 500);
        run(4);
        assertNothingStarts();
        assertWaits(Stage.DUE, "withdrawn, because n3 was running out of disk space");
        assertThat(cluster.at(2).snapshot().ring().staged()).hasSize(1);

        transfers = true;
        setDisk(3, 0, 3_000);
        run(LONG_SECONDS);
        assertThat(topology().settled().evicted()).isEqualTo(node(4));
    }

    @Test
    void an_attempt_that_needed_more_than_its_estimate_is_not_repeated_after_a_cancel_or_a_restart() {
        transfers = false;
        kill(4);
        setDisk(3, 600, 900);
        run(4);
        setDisk(3, 0, ENOUGH_MIB);
        assertNothingStarts();

        ask(new ClusterCommand.Cancel());
        for (int number = 1; number <= 3; number++) {
            cluster.restart(number);
            setPeriod(number, PERIOD_SECONDS);
        }
        assertNothingStarts();
        assertWaits(Stage.DUE, "more after a failed attempt");
        assertRingFilesHaveFormat(4);

        setDisk(3, 0, 3_200);
        run(LONG_SECONDS);
        assertWaits(Stage.COPYING, "copying");
    }

    @Test
    void a_change_whose_last_partition_takes_the_room_is_not_locked() {
        transfers = false;
        kill(4);
        setDisk(3, 0, 1_100);
        run(3);
        transfers = true;
        run(1);
        setDisk(3, LARGE_MIB, 900);
        run(5);
        assertThat(topology().latest().version()).isOne();
    }

    @Test
    void a_change_is_not_locked_by_a_reading_of_the_free_space_that_is_older_than_the_transfer() {
        transfers = false;
        kill(4);
        setDisk(3, LARGE_MIB, 1_500);
        run(2);
        transfers = true;
        run(2);
        setDisk(3, LARGE_MIB, 500);
        run(5);
        assertThat(topology().latest().version()).isOne();
    }

    @Test
    void a_partition_whose_size_no_owner_reports_counts_with_the_size_that_its_receiver_reports() {
        IntStream.of(1, 2, 4).forEach(number -> storage.put(node(number), NOT_EMPTY));
        transfers = false;
        kill(4);
        assertWaits(Stage.COPYING, "copying");
        setDisk(3, LARGE_MIB, 900);
        transfers = true;
        run(5);
        assertThat(topology().latest().version()).isOne();
    }

    @Test
    void a_partition_that_was_smaller_than_its_estimate_delays_nothing() {
        transfers = false;
        kill(4);
        setDisk(3, 500, 1_200);
        run(3);
        transfers = true;
        run(5);
        assertThat(topology().settled().evicted()).isEqualTo(node(4));
    }

    @Test
    void a_full_receiver_withdraws_the_eviction_itself_while_the_proposer_is_down() {
        transfers = false;
        kill(4);
        cluster.kill(1);
        cluster.at(3).handle(new ControlEvent.SelfChanged(/* ready= */ true, /* writable= */ false));
        run(3);
        assertThat(topology().target()).isNull();
    }

    /** The proposer has gone back to a snapshot from before it allowed the lock. */
    @Test
    void a_change_that_others_have_locked_completes_although_its_proposer_would_withdraw_it() {
        transfers = false;
        kill(4);
        for (int number : List.of(2, 3)) {
            PersistedTopology saved = Objects.requireNonNull(cluster.at(number).savedTopology);
            cluster.kill(number);
            PersistedTopology locked = new PersistedTopology(
                    saved.table(),
                    Phase.LOCKED,
                    saved.received(),
                    saved.bridges(),
                    saved.lineage(),
                    /* isLockAssumed= */ false,
                    saved.identity());
            cluster.startAt(number, ControlCluster.address(number), ControlCluster.Setup.USUAL, locked);
        }
        run(3);
        setDisk(3, 0, 500);
        run(4);

        transfers = true;
        setDisk(3, 0, 3_000);
        run(LONG_SECONDS);
        assertThat(topology().settled().evicted()).isEqualTo(node(4));
    }

    @Test
    void an_operators_change_is_not_withdrawn() {
        transfers = false;
        stage(Kind.LEAVE, 4);
        commit();
        setDisk(3, 0, 1);
        cluster.at(3).handle(new ControlEvent.SelfChanged(/* ready= */ true, /* writable= */ false));
        run(5);
        assertThat(topology().target()).isNotNull();
    }

    @Test
    void a_step_of_automatic_scaling_is_withdrawn_too_even_after_its_proposer_has_restarted() {
        transfers = false;
        followLeaveOfFourth();
        assertThat(topology().target()).isNotNull();
        cluster.restart(2);
        setDisk(3, 0, 500);
        run(5);
        assertThat(topology().target()).isNull();

        followLeaveOfFourth();
        assertThat(Objects.requireNonNull(cluster.at(2).answer()).refusal()).contains("n3 would receive");
    }

    @Test
    void a_step_of_automatic_scaling_keeps_what_an_operator_has_staged() {
        stage(Kind.WEIGHT, 1);
        followLeaveOfFourth();
        run(5);
        assertThat(topology().settled().version()).isEqualTo(2);
        assertThat(cluster.at(3).snapshot().ring().staged())
                .extracting(StagedChange::node)
                .containsExactly(node(1));
    }

    @Test
    void an_attempt_whose_proposal_was_lost_in_a_crash_does_not_hold_back_the_same_change_by_an_operator() {
        transfers = false;
        followLeaveOfFourth();
        Proposal.Id lost = Objects.requireNonNull(topology().proposal()).id();
        transfers = true;
        start("aaaa", PERIOD_SECONDS);
        cluster.at(2).plane.resume(new LastAttempt(1, lost, new TreeMap<>()));

        stage(Kind.LEAVE, 4);
        commit();
        run(5);
        assertThat(topology().settled().version()).isEqualTo(2);
    }

    private void followLeaveOfFourth() {
        run(1);
        SortedMap<NodeId, Long> unlimited = new TreeMap<>();
        topology().members().forEach(member -> unlimited.put(member, Long.MAX_VALUE));
        StagedChange leave = new StagedChange(node(4), 0, 1, Kind.LEAVE, 0, null);
        cluster.at(2).handle(new ControlEvent.Administer(1, new ClusterCommand.Follow(1, List.of(leave), unlimited)));
        run(2);
    }
}
