package dev.gramme.protocol.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.Page;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.SettableFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.StateComparison;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.InMemoryIncompletePartitions;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node drops a partition that it does not own, while its disk may be full and the ring may change. */
class PartitionCleanupTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId OTHER = new NodeId("n2");
    private static final NodeId THIRD = new NodeId("n3");
    private static final int PARTITION = 0;
    private static final ClusterState CLUSTER = NoPurges.cluster(Views.of(ring(2, OTHER), new TreeMap<>()));

    private final Disk disk = new Disk();
    private final PartitionCleanup cleanup =
            new PartitionCleanup(SELF, LoopPartitions.ALL, disk, disk, (clusterState, out) -> disk.actorRenewals++);
    private long nanos = 1_000_000_000L;
    private long epoch;

    @Test
    void a_partition_is_dropped_once() {
        settleRing(2);
        tickAndDrop();
        settleRing(3);
        pass(3 * PartitionCleanup.RETRY_MILLIS);
        assertEquals(1, disk.drops);
        assertEquals(1, disk.actorRenewals);
    }

    @Test
    void a_drop_waits_for_the_end_of_a_ring_change() {
        settleRing(2);
        beginRingChange(OTHER);
        pass(2 * PartitionCleanup.RETRY_MILLIS);
        assertEquals(0, disk.drops);
        settleRing(2);
        tickAndDrop();
    }

    @Test
    void a_node_that_gains_the_partition_in_the_meantime_keeps_it() {
        settleRing(2);
        cleanup.topologyChanged(Topologies.settled(ring(3, SELF)));
        pass(2 * PartitionCleanup.RETRY_MILLIS);
        assertTrue(disk.holds);
    }

    @Test
    void writes_that_the_owners_lack_outlast_a_transfer_whose_change_is_cancelled() {
        cleanup.topologyChanged(Topologies.of(++epoch, ring(1, SELF), null, null, false, new BitSet()));
        disk.losses.hasRejoined = true;
        disk.losses.markIncomplete(PARTITION);
        settleRing(2);
        beginRingChange(SELF);
        disk.losses.markComplete(PARTITION, disk.losses.lossOf(PARTITION), epoch);
        assertFalse(disk.losses.isIncomplete(PARTITION));
        settleRing(2);
        pass(1);
        assertTrue(disk.holds);
        assertTrue(disk.losses.isIncomplete(PARTITION), "so that the handoff goes on after a restart");
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void after_a_restart_only_a_node_that_has_rejoined_hands_off_what_a_cancelled_change_has_left(
            boolean hasRejoined, boolean startsDuringChange) {
        disk.losses.hasRejoined = hasRejoined;
        if (startsDuringChange) {
            beginRingChange(SELF);
        }
        settleRing(2);
        pass(1);
        assertEquals(hasRejoined, disk.holds);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void a_cancelled_join_hands_its_copy_back_to_a_sole_owner_that_may_have_lost_its_disk(boolean restartsAfterwards) {
        SortedMap<NodeId, RingMember> founder = new TreeMap<>(Map.of(OTHER, new RingMember(OTHER, "z", 100)));
        Ring alone = new Ring(2, 2, founder, List.of(List.of(OTHER)));
        if (!restartsAfterwards) {
            disk.holds = false;
            Proposal join = new Proposal(1, OTHER, 2, ring(3, SELF), new TreeSet<>());
            cleanup.topologyChanged(Topologies.of(++epoch, alone, join, Phase.PREPARED, true, new BitSet()));
            disk.holds = true;
        }

        cleanup.topologyChanged(Topologies.of(++epoch, alone, null, null, false, new BitSet()));
        pass(1);
        pass(1);
        assertTrue(disk.holds);

        disk.isWritable = true;
        pass(1);
        tickAndDrop();
    }

    @Test
    void a_node_that_has_rejoined_drops_at_once_what_a_finished_change_has_moved() {
        disk.losses.hasRejoined = true;
        cleanup.topologyChanged(Topologies.of(++epoch, ring(1, SELF), null, null, false, new BitSet()));
        settleRing(2);
        tickAndDrop();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void only_an_evicted_member_hands_off_a_partition_that_it_was_still_gaining(boolean isEvicted) {
        disk.holds = false;
        beginRingChange(SELF);
        disk.holds = true;
        disk.losses.markIncomplete(PARTITION);
        Ring without = Claim.change(
                        ring(3, SELF), List.of(new RingMember(OTHER, "z", 100), new RingMember(THIRD, "z", 100)))
                .withEviction(isEvicted ? Eviction.of(SELF, ring(3, SELF)) : null);
        cleanup.topologyChanged(Topologies.of(++epoch, without, null, null, false, new BitSet()));
        pass(1);
        assertEquals(isEvicted, disk.holds);
    }

    @Test
    void a_node_outside_both_rings_hands_off_and_drops_during_a_ring_change() {
        Ring without =
                Claim.change(ring(1, OTHER), List.of(new RingMember(OTHER, "z", 100), new RingMember(THIRD, "z", 100)));
        Ring next = Claim.change(without, without.members().values());
        Proposal waiting = new Proposal(1, OTHER, without.version(), next, new TreeSet<>());
        disk.losses.markIncomplete(PARTITION);

        cleanup.topologyChanged(Topologies.of(++epoch, without, waiting, null, false, new BitSet()));
        pass(1);
        assertTrue(disk.holds);

        disk.isWritable = true;
        pass(1);
        tickAndDrop();
    }

    @Test
    void a_node_that_knows_no_ring_drops_nothing() {
        cleanup.topologyChanged(Topologies.settled(Ring.empty(1, 1)));

        pass(1);

        assertTrue(disk.holds);
    }

    @Test
    void an_owner_that_is_removed_by_force_hands_off_a_partition_that_it_once_gained_empty() {
        disk.holds = false;
        beginRingChange(SELF);
        cleanup.topologyChanged(Topologies.of(++epoch, ring(3, SELF), null, null, false, new BitSet()));
        disk.holds = true;
        disk.losses.markIncomplete(PARTITION);

        settleRing(4);
        pass(1);

        assertTrue(disk.holds);
    }

    @Test
    void a_finished_handoff_starts_again_after_a_ring_change_because_new_owners_may_lack_the_data() {
        disk.losses.markIncomplete(PARTITION);
        disk.isWritable = true;
        settleRing(2);
        pass(1);
        disk.isWritable = false;

        settleRing(3);
        pass(1);

        assertTrue(disk.holds);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "9, true"})
    void a_finished_handoff_starts_again_after_a_promise_that_may_have_cost_its_hints(long promised, boolean isKept) {
        disk.losses.markIncomplete(PARTITION);
        disk.isWritable = true;
        settleRing(2);
        pass(1);
        SettableFences fences = new SettableFences();
        fences.promised = PurgeFence.of(promised);

        cleanup.tick(new EventContext(fences.cluster(CLUSTER.view()), now(), disk));

        assertEquals(isKept, disk.holds);
    }

    private void settleRing(long version) {
        cleanup.topologyChanged(Topologies.of(++epoch, ring(version, OTHER), null, null, false, new BitSet()));
    }

    private void beginRingChange(NodeId newOwner) {
        Ring settled = ring(2, OTHER);
        Proposal proposal = new Proposal(1, OTHER, 2, ring(3, newOwner), new TreeSet<>());
        cleanup.topologyChanged(Topologies.of(++epoch, settled, proposal, Phase.PREPARED, true, new BitSet()));
    }

    private static Ring ring(long version, NodeId owner) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        List.of(SELF, OTHER, THIRD).forEach(id -> members.put(id, new RingMember(id, "z", 100)));
        return new Ring(version, 2, members, List.of(List.of(owner, THIRD)));
    }

    private void pass(long millis) {
        nanos += millis * EventContext.NANOS_PER_MILLI;
        cleanup.tick(new EventContext(CLUSTER, now(), disk));
    }

    private void tickAndDrop() {
        cleanup.tick(new EventContext(CLUSTER, now(), disk));
        assertFalse(disk.holds);
    }

    private Now now() {
        return new Now(nanos, nanos / EventContext.NANOS_PER_MILLI);
    }

    /** A node that holds one partition until it drops it, and no hints. */
    private static final class Disk implements TransferStore, Hints, PartialEffects {
        @Override
        public IncompletePartitions incompletePartitions() {
            return losses;
        }

        final InMemoryIncompletePartitions losses = new InMemoryIncompletePartitions();
        boolean holds = true;
        boolean isWritable;
        int drops;
        int actorRenewals;
        long writeIds;

        @Override
        public WriteId persist(List<Mutation> mutations) {
            assertEquals(List.of(new Mutation.DropPartition(PARTITION)), mutations);
            holds = false;
            drops++;
            return new WriteId(++writeIds);
        }

        @Override
        public boolean holds(int partition) {
            return holds;
        }

        @Override
        public boolean hasAny(int partition) {
            return false;
        }

        @Override
        public boolean mayReappear(int partition) {
            return false;
        }

        @Override
        public long bytes(NodeId owner) {
            return 0;
        }

        @Override
        public void count(MetricEvent metricEvent) {
            assertEquals(MetricEvent.PARTITION_DROPPED, metricEvent);
        }

        @Override
        public void versionAltered(Key key) {
            throw new IllegalStateException("this test merges nothing");
        }

        @Override
        public boolean isWritable() {
            return isWritable;
        }

        @Override
        public Page page(int partition, Key after, Key until, int maxBytes) {
            return new Page(List.of(), true);
        }

        @Override
        public VersionSet ownState(int partition, Key key) {
            throw unexpected();
        }

        @Override
        public StateComparison compare(int partition, List<Message.KeyState> offers) {
            throw unexpected();
        }

        @Override
        public List<WriteId> merge(int p, List<Message.KeyState> entries, EventContext event) {
            throw unexpected();
        }

        @Override
        public boolean storeHints(List<Message.KeyState> entries, PurgeFence fence, EventContext event) {
            return true;
        }

        @Override
        public VersionSet read(int partition, Key key) {
            throw unexpected();
        }

        @Override
        public VersionSet read(int partition, Key key, NodeId owner) {
            throw unexpected();
        }

        @Override
        public List<Hint> next(NodeId owner, int partition, int limit, long maxBytes) {
            throw unexpected();
        }

        @Override
        public SortedMap<NodeId, Long> counts() {
            throw unexpected();
        }

        @Override
        public void send(NodeId to, Message message) {
            throw unexpected();
        }

        @Override
        public long nextId(RequestOrigin origin) {
            throw unexpected();
        }

        private static IllegalStateException unexpected() {
            return new IllegalStateException("the cleanup has no reason to ask for this");
        }
    }
}
