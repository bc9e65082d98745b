package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Invariants;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.hints.Hints;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drops the data of partitions that this node does not own, while it takes part in no ring change. Such data remains
 * after a change that gave the partitions to others, and after a change that was cancelled.
 *
 * <p>A few partitions are dropped at a time. A partition stays while this node has hints of it, because some hints
 * point to the stored data instead of holding a copy. It also stays while its owners may lack some of the data: they
 * receive it first ({@link HandoffBeforeDrop}).
 */
public final class PartitionCleanup {
    private static final System.Logger LOG = System.getLogger(PartitionCleanup.class.getName());

    static final Knob DROPS_PER_TICK = new Knob("partitions dropped in a tick", 8, 1);
    /** A handoff that could not be written is tried again after this time. */
    static final int RETRY_MILLIS = 10_000;

    /**
     * Switches to a new actor, the identity under which this node creates versions of owned keys, because the node may
     * have dropped versions that it created under the current one.
     */
    public interface ActorRenewal {
        void renewActor(ClusterState clusterState, Effects out);
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final TransferStore transferStore;
    private final HandoffBeforeDrop handoffBeforeDrop;
    private final Hints hints;
    private final ActorRenewal actorRenewal;
    private final BitSet toDrop = new BitSet();
    /**
     * Partitions that were empty here when this node began to gain them. Their owners have all that has come since, or
     * there are hints for them.
     */
    private final BitSet filledByOwners = new BitSet();
    /**
     * Partitions in which this node may hold the last copy of a write. The transfer of a cancelled change may have made
     * them complete, so they are marked incomplete again before they are dropped.
     */
    private final BitSet notHandedOff = new BitSet();

    private @Nullable Topology topology;
    private long resumeNanos;
    /** Whether a write has failed, so that all work rests until {@link #resumeNanos}. */
    private boolean failed;

    public PartitionCleanup(
            NodeId self,
            LoopPartitions loopPartitions,
            TransferStore transferStore,
            Hints hints,
            ActorRenewal actorRenewal) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.transferStore = transferStore;
        this.handoffBeforeDrop = new HandoffBeforeDrop(self, transferStore);
        this.hints = hints;
        this.actorRenewal = actorRenewal;
    }

    /**
     * Adopts a topology. Call this for every topology, including the first. A node that knows no ring yet may own all
     * that it holds, and drops nothing.
     */
    public void topologyChanged(Topology next) {
        if (topology != null && topology.epoch() == next.epoch()) {
            return;
        }
        boolean isStart = topology == null;
        topology = next;
        handoffBeforeDrop.reset();
        boolean hasRejoined = transferStore.incompletePartitions().hasRejoined();
        for (int p : loopPartitions.among(next.settled().partitions())) {
            boolean isOwned = next.settled().owns(self, p);
            // A sole owner may lose its disk during the change, and the new owners then have the only copies.
            boolean hasSoleOwner = next.settled().owners(p).size() == 1;
            boolean isGainedEmpty = next.owns(self, p) && !transferStore.holds(p) && !hasSoleOwner;
            // An evicted member may have missed the end of the change that filled the partition, and then can't tell
            // whether the owners have all that it holds. So it does not rely on that.
            filledByOwners.set(
                    p, !isOwned && !next.latest().isEvicted(self) && (filledByOwners.get(p) || isGainedEmpty));
            // This node was rolled back or removed, and has rejoined the cluster. It may hold writes that no owner
            // has, so it must hand the data off before it drops it.
            boolean mayHaveLoneWrites = hasRejoined && !filledByOwners.get(p) && transferStore.holds(p);
            boolean mayHaveLastCopy = (isStart || next.gains(self, p)) && (mayHaveLoneWrites || hasSoleOwner);
            notHandedOff.set(p, !isOwned && (notHandedOff.get(p) || mayHaveLastCopy));
            toDrop.set(p, isDroppable(p) && transferStore.holds(p));
        }
    }

    /**
     * Whether this node knows a ring, takes part in no change, and does not own the partition. A node outside both
     * rings must not wait for a change: that may wait for a dead member, which this node can replace only once it is
     * empty.
     */
    private boolean isDroppable(int partition) {
        return topology != null
                && !topology.isInTransition(self)
                && topology.settled().version() > 0
                && !topology.settled().owns(self, partition);
    }

    /** Returns whether it has created hints. Their delivery sets the pace of the handoff. */
    public boolean tick(EventContext event) {
        if (toDrop.isEmpty() || (failed && event.nanos() - resumeNanos < 0)) {
            return false;
        }
        failed = false;
        int dropped = 0;
        boolean isPageHandedOff = false;
        for (int p = toDrop.nextSetBit(0);
                p >= 0 && dropped < event.knob(DROPS_PER_TICK);
                p = toDrop.nextSetBit(p + 1)) {
            if (notHandedOff.get(p) && !transferStore.incompletePartitions().isIncomplete(p)) {
                // One per tick, because each takes an fsync.
                markIncomplete(p, event);
                break;
            }
            // A partition is dropped once its owners have its data and no hint is left. Until they have it, it is
            // handed off: at most one page per tick, and only when the reachable owners have received the last one.
            boolean isHandedOff = filledByOwners.get(p)
                    || handoffBeforeDrop.isDone(p, event.cluster().purgeFences());
            if (isHandedOff && !hints.hasAny(p)) {
                drop(p, event);
                dropped++;
            } else if (!isHandedOff && !isPageHandedOff && !awaitsDelivery(p, event.cluster())) {
                isPageHandedOff = handoffBeforeDrop.handOffPage(p, event);
            }
        }
        if (dropped > 0) {
            actorRenewal.renewActor(event.cluster(), event.out());
        }
        return isPageHandedOff;
    }

    private void markIncomplete(int partition, EventContext event) {
        try {
            transferStore.incompletePartitions().markIncomplete(partition);
        } catch (RuntimeException notWritten) {
            LOG.log(System.Logger.Level.WARNING, "partition " + partition + " can't be handed off now", notWritten);
            pause(event);
        }
    }

    private void pause(EventContext event) {
        failed = true;
        resumeNanos = event.nanosIn(RETRY_MILLIS);
    }

    private void drop(int partition, EventContext event) {
        Invariants.check(isDroppable(partition), "a node drops only a partition that it neither owns nor may gain");
        toDrop.clear(partition);
        notHandedOff.clear(partition);
        event.out().persist(List.of(new Mutation.DropPartition(partition)));
        event.out().count(MetricEvent.PARTITION_DROPPED);
    }

    /**
     * Whether an owner that is up has yet to receive a hint of the partition, or no owner is up. The next page waits
     * for that, or the whole partition would pile up here as hints.
     */
    private boolean awaitsDelivery(int partition, ClusterState clusterState) {
        if (!hints.hasAny(partition)) {
            return false;
        }
        List<NodeId> up = clusterState.view().topology().owners(partition).stream()
                .filter(clusterState.view()::isWritable)
                .toList();
        return up.isEmpty()
                || up.stream()
                        .anyMatch(owner -> !hints.next(owner, partition, /* limit= */ 1, /* maxBytes= */ 1)
                                .isEmpty());
    }
}
