package dev.gramme.protocol.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.ExchangeStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Pairs of owners are compared at the right times. */
class ExchangeScheduleTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final int PARTITIONS = 256;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long BEGINNING = Long.MAX_VALUE - 1_000;

    private final Ring ring = Claim.first(PARTITIONS, 3, List.of(member(A), member(B), member(C)));
    private final ExchangeSchedule schedule = new ExchangeSchedule(A, LoopPartitions.ALL, HOUR_MILLIS);

    private static RingMember member(NodeId id) {
        return new RingMember(id, "z", 100);
    }

    private ClusterView view(NodeId... down) {
        return viewWith(Liveness.DOWN, down);
    }

    private ClusterView viewWith(Liveness these, NodeId... nodes) {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ring.memberIds().forEach(id -> liveness.put(id, Liveness.UP));
        for (NodeId id : nodes) {
            liveness.put(id, these);
        }
        return Views.of(ring, liveness);
    }

    /** The time on a clock that wraps around. */
    private static long at(long millis) {
        return BEGINNING + millis * EventContext.NANOS_PER_MILLI;
    }

    private List<PartitionPeer> due(long millis) {
        List<PartitionPeer> due = new ArrayList<>();
        for (PartitionPeer partitionPeer = schedule.takeDue(at(millis));
                partitionPeer != null;
                partitionPeer = schedule.takeDue(at(millis))) {
            due.add(partitionPeer);
        }
        return due;
    }

    @Test
    void one_owner_of_each_pair_begins_and_both_do_so_about_equally_often() {
        int begun = 0;
        for (int p = 0; p < PARTITIONS; p++) {
            assertNotEquals(new PartitionPeer(p, B).isInitiatedBy(A), new PartitionPeer(p, A).isInitiatedBy(B));
            begun += new PartitionPeer(p, B).isInitiatedBy(A) ? 1 : 0;
        }
        assertTrue(begun > PARTITIONS / 3 && begun < PARTITIONS * 2 / 3, "of " + PARTITIONS + " a begins " + begun);
    }

    @Test
    void after_a_start_all_pairs_are_due_soon_and_spread_out() {
        schedule.viewChanged(view(), at(0));
        assertTrue(due(0).size() < 10);
        Set<PartitionPeer> first = new HashSet<>(due(ExchangeSchedule.SOON_MILLIS / 2));
        Set<PartitionPeer> second = new HashSet<>(due(ExchangeSchedule.SOON_MILLIS));
        int all = first.size() + second.size();
        assertTrue(all > PARTITIONS * 2 / 3 && first.size() > all / 3 && second.size() > all / 3);
    }

    @Test
    void a_pair_is_due_again_an_interval_after_a_successful_exchange() {
        schedule.viewChanged(view(), at(0));
        PartitionPeer partitionPeer = due(ExchangeSchedule.SOON_MILLIS).getFirst();
        schedule.ended(partitionPeer, ExchangeStatus.REPAIRED, true, at(40_000));
        assertEquals(List.of(), due(40_000 + HOUR_MILLIS - 1));
        assertEquals(List.of(partitionPeer), due(40_000 + HOUR_MILLIS));
    }

    @Test
    void a_failed_pair_is_retried_soon_and_then_ever_later() {
        schedule.viewChanged(view(), at(0));
        PartitionPeer partitionPeer = due(ExchangeSchedule.SOON_MILLIS).getFirst();
        long now = 40_000;
        long before = 0;
        for (int i = 0; i < 12; i++) {
            schedule.ended(partitionPeer, ExchangeStatus.BUSY, false, at(now));
            long wait = 0;
            while (due(now + wait).isEmpty()) {
                wait += 50;
            }
            assertTrue(wait >= before / 2 && wait <= 2 * ExchangeSchedule.MAX_BACKOFF_MILLIS, "waited " + wait);
            before = wait;
            now += wait;
        }
        assertTrue(before >= ExchangeSchedule.MAX_BACKOFF_MILLIS);
    }

    @Test
    void a_peer_that_is_down_is_skipped_and_compared_soon_after_its_return() {
        schedule.viewChanged(view(B), at(0));
        List<PartitionPeer> due = due(ExchangeSchedule.SOON_MILLIS);
        assertTrue(due.stream().noneMatch(partitionPeer -> partitionPeer.peer().equals(B)));
        due.forEach(partitionPeer ->
                schedule.ended(partitionPeer, ExchangeStatus.EQUAL, true, at(ExchangeSchedule.SOON_MILLIS)));
        long back = 600_000;
        schedule.viewChanged(view(), at(back));
        List<PartitionPeer> returned = due(back + ExchangeSchedule.SOON_MILLIS);
        assertTrue(!returned.isEmpty()
                && returned.stream()
                        .allMatch(partitionPeer -> partitionPeer.peer().equals(B)));
    }

    @Test
    void a_peer_with_a_full_disk_is_compared_again_soon_after_it_accepts_writes() {
        Liveness full = new Liveness(Liveness.State.UP, false);
        schedule.viewChanged(viewWith(full, B), at(0));
        List<PartitionPeer> due = due(ExchangeSchedule.SOON_MILLIS);
        assertTrue(
                due.stream().anyMatch(partitionPeer -> partitionPeer.peer().equals(B)),
                "it may hold states that are missing here");
        due.forEach(partitionPeer ->
                schedule.ended(partitionPeer, ExchangeStatus.EQUAL, true, at(ExchangeSchedule.SOON_MILLIS)));
        long room = 600_000;
        schedule.viewChanged(view(), at(room));
        List<PartitionPeer> again = due(room + ExchangeSchedule.SOON_MILLIS);
        assertTrue(!again.isEmpty()
                && again.stream().allMatch(partitionPeer -> partitionPeer.peer().equals(B)));
    }

    @Test
    void a_peer_with_a_full_disk_is_not_compared_over_and_over() {
        Liveness full = new Liveness(Liveness.State.UP, false);
        schedule.viewChanged(viewWith(full, B), at(0));
        List<PartitionPeer> due = due(ExchangeSchedule.SOON_MILLIS);
        due.forEach(partitionPeer -> schedule.ended(
                partitionPeer,
                partitionPeer.peer().equals(B) ? ExchangeStatus.FULL : ExchangeStatus.EQUAL,
                true,
                at(40_000)));
        assertEquals(List.of(), due(40_000 + HOUR_MILLIS - 1));
    }

    @Test
    void a_node_whose_own_disk_was_full_soon_compares_with_all_peers() {
        Liveness full = new Liveness(Liveness.State.UP, false);
        schedule.viewChanged(viewWith(full, A), at(0));
        List<PartitionPeer> due = due(ExchangeSchedule.SOON_MILLIS);
        due.forEach(partitionPeer ->
                schedule.ended(partitionPeer, ExchangeStatus.EQUAL, true, at(ExchangeSchedule.SOON_MILLIS)));
        long room = 600_000;
        schedule.viewChanged(view(), at(room));
        assertEquals(due.size(), due(room + ExchangeSchedule.SOON_MILLIS).size());
    }

    @Test
    void a_request_covers_all_pairs_whichever_node_normally_begins() {
        schedule.viewChanged(view(), at(0));
        schedule.requestAll("b", view().topology());
        assertEquals(2 * PARTITIONS, schedule.requested());
        ExchangeSchedule.Request first = schedule.takeRequested(at(0));
        assertNotNull(first);
        assertEquals("b", first.bucket());
        schedule.requestAll(null, view().topology());
        assertEquals(2 * PARTITIONS, schedule.requested());
    }

    @Test
    void a_node_without_partitions_compares_nothing() {
        ExchangeSchedule nonOwner = new ExchangeSchedule(new NodeId("x"), LoopPartitions.ALL, HOUR_MILLIS);
        nonOwner.viewChanged(view(), at(0));
        assertNull(nonOwner.takeDue(at(HOUR_MILLIS)));
        nonOwner.requestAll(null, view().topology());
        assertEquals(0, nonOwner.requested());
    }
}
