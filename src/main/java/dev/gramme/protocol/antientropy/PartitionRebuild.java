package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Refills {@linkplain IncompletePartitions incomplete} partitions. A partition is complete again after an exchange with
 * every other owner, begun after the loss. This node then holds all that any of them held, and it has received every
 * later write like any owner. An acknowledged write is missing only if no owner holds it any more.
 *
 * <p>This class chooses those exchanges and records their results. While the ring changes, the owners are those of the
 * settled ring.
 *
 * <p>No owner may be left out, however long it is down, because it may hold a write that otherwise only this node had.
 * That includes owners that a change of the ring excludes: if the change is cancelled, reads ask them again. After the
 * change there is another settled ring, and its owners are the ones to compare with. But the change itself may need the
 * data that this node still has. So this node gives it to a new owner once only excluded owners are missing
 * ({@link #isComparedWithAllButExcluded}).
 *
 * <ul>
 *   <li>Owners that are incomplete too are compared like others. Nobody else has more of their data. If all are, the
 *       {@link LossCheck} decides whether the partition is lost.
 *   <li>An owner with a full disk is compared to the end. It does not matter here if it can't store some states.
 *   <li>A node that is the only owner is complete at once. But if it lost its disk while others are joining it, it
 *       waits until they are owners, and compares with them.
 * </ul>
 *
 * <p>These exchanges come before all others, even if the peer normally begins them. They continue while the ring
 * changes, because no new owner may rely on an incomplete source alone. Progress is kept in memory only, and a restart
 * begins again.
 */
final class PartitionRebuild {
    static final long FIRST_BACKOFF_MILLIS = 100;
    static final long MAX_BACKOFF_MILLIS = 10_000;
    /** Partitions that one call checks. */
    private static final int PARTITIONS_PER_CALL = 256;

    /** The rebuild of one partition after one loss, among the owners of one ring. */
    private static final class Rebuild {
        /** The number of the loss. After a further loss, earlier comparisons no longer count. */
        final long loss;
        /** The hash of the settled ring. */
        final long ring;

        /** The topology's epoch. If all data is declared incomplete under a later one, this rebuild does not count. */
        final long epoch;

        final Set<NodeId> comparedWith = new HashSet<>();
        final Set<NodeId> askedForFileTransfer = new HashSet<>();
        final Map<NodeId, Backoff> backoffs = new HashMap<>();
        /**
         * The barrier in flight; null if there is none. A barrier is an empty write to the log that follows
         * all that the exchanges have brought, so these are durable when it is.
         */
        @Nullable
        WriteId barrierWrite;

        Rebuild(long loss, Topology topology) {
            this.loss = loss;
            this.ring = topology.settled().hash();
            this.epoch = topology.epoch();
        }

        Backoff backoffOf(NodeId peer) {
            return backoffs.computeIfAbsent(peer, first -> new Backoff(FIRST_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS));
        }

        boolean isFor(long loss, Topology topology) {
            return this.loss == loss && ring == topology.settled().hash();
        }
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final IncompletePartitions incompletePartitions;
    private final OwnedStates ownedStates;
    private final LossCheck lossCheck;
    private final SortedMap<Integer, Rebuild> rebuilds = new TreeMap<>();
    /**
     * The partitions that were fetched as a whole file or only wait for the {@link LossCheck}. They come
     * first, because little is left to do for them.
     */
    private final SortedSet<Integer> nearlyDone = new TreeSet<>();

    /** The partition that is checked next. */
    private int next;

    private boolean hasCompleted;

    PartitionRebuild(
            NodeId self,
            LoopPartitions loopPartitions,
            IncompletePartitions incompletePartitions,
            OwnedStates ownedStates,
            LossCheck lossCheck) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.incompletePartitions = incompletePartitions;
        this.ownedStates = ownedStates;
        this.lossCheck = lossCheck;
        this.next = loopPartitions.first();
    }

    /**
     * Returns the next exchange that is needed and may begin; null if this call found none. A partition is compared
     * with one owner after another, and then the next partition. So the first exchange fetches the data, the others
     * find little that differs, and partitions become complete one by one. Each call checks some more partitions.
     *
     * @param isBeingCompared whether an exchange of the partition is running
     */
    @Nullable
    PartitionPeer next(IntPredicate isBeingCompared, EventContext event) {
        Topology topology = event.cluster().view().topology();
        nearlyDone.removeIf(partition -> !needsRebuild(partition, topology));
        for (int partition : nearlyDone) {
            PartitionPeer due = check(partition, event);
            if (due != null && !isBeingCompared.test(partition)) {
                return due;
            }
        }
        int partitions = topology.settled().partitions();
        int most = Math.min(PARTITIONS_PER_CALL, loopPartitions.countAmong(partitions));
        for (int looked = 0; looked < most; looked++) {
            int partition = next < partitions ? next : loopPartitions.first();
            if (needsRebuild(partition, topology)) {
                PartitionPeer due = check(partition, event);
                if (due != null && !isBeingCompared.test(partition)) {
                    return due;
                }
            } else if (!rebuilds.isEmpty()) {
                rebuilds.remove(partition);
            }
            next = loopPartitions.afterWrapping(partition, partitions);
        }
        return null;
    }

    private boolean needsRebuild(int partition, Topology topology) {
        return incompletePartitions.isIncomplete(partition)
                && topology.settled().owns(self, partition);
    }

    /**
     * Returns the owner to compare with now; null if there is none. Once all are compared, it writes a barrier to the
     * log, whose end marks the partition as complete.
     */
    private @Nullable PartitionPeer check(int partition, EventContext event) {
        ClusterState cluster = event.cluster();
        ClusterView view = cluster.view();
        Rebuild rebuild = rebuild(partition, view.topology());
        boolean complete = true;
        boolean awaitsNear = false;
        // An owner in another site is asked only when no reachable owner in this site is left, so that it only sends
        // what this site lacks.
        for (NodeId peer : view.sites().nearFirst(view.topology().settled().owners(partition))) {
            if (!peer.equals(self) && !rebuild.comparedWith.contains(peer)) {
                complete = false;
                boolean isNear = view.sites().isNear(peer);
                awaitsNear |= isNear && view.isReadable(peer);
                if (view.isReadable(peer)
                        && (isNear || !awaitsNear)
                        && isDue(rebuild.backoffs.get(peer), event.nanos())) {
                    return new PartitionPeer(partition, peer);
                }
            }
        }
        // All settled owners may have been compared while a ring change is in progress. The new owners can then hold
        // writes that none of the old ones has: if this node is the only old owner, or if they have decided strong keys
        // alone. In both cases the partition stays incomplete until the change has ended.
        if (complete
                && !isOnlyOwnerInTransition(partition, view.topology())
                && !cluster.mustStayIncomplete(partition)
                && rebuild.barrierWrite == null
                && ownedStates.isWritable()) {
            finish(partition, rebuild, event);
        }
        return null;
    }

    private void finish(int partition, Rebuild rebuild, EventContext event) {
        nearlyDone.add(partition);
        if (lossCheck.decide(partition, event)) {
            // The log is ordered: when this write is durable, so are all earlier ones.
            rebuild.barrierWrite = event.out().persist(List.of(new Mutation.Barrier(partition)));
            event.out().await(rebuild.barrierWrite, (writeId, at) -> barrierPersisted(partition, writeId, at.out()));
        }
    }

    /**
     * Whether this node is the only owner while others are joining. It has nobody to compare with yet. But writes
     * already need W of the joining nodes too, and only these may still hold what this node had stored with them.
     */
    private static boolean isOnlyOwnerInTransition(int partition, Topology topology) {
        return topology.settled().owners(partition).size() == 1
                && topology.quorums(partition).size() > 1;
    }

    /** Returns the rebuild for the current loss, among the current owners. */
    private Rebuild rebuild(int partition, Topology topology) {
        long loss = incompletePartitions.lossOf(partition);
        Rebuild rebuild = rebuilds.get(partition);
        if (rebuild == null || !rebuild.isFor(loss, topology)) {
            rebuild = new Rebuild(loss, topology);
            rebuilds.put(partition, rebuild);
        }
        return rebuild;
    }

    /**
     * Whether to try a file transfer of the partition from this peer. Each peer gets one try, so that the exchange
     * follows a failure. Once a file is installed, little is missing, and no other one is fetched.
     */
    boolean takeFileTransferAttempt(PartitionPeer pair, Topology topology) {
        return rebuild(pair.partition(), topology).askedForFileTransfer.add(pair.peer());
    }

    void fileTransferEnded(int partition, boolean isInstalled, Topology topology) {
        // Look at this partition first, so that it is finished before another one is begun.
        next = partition;
        if (isInstalled) {
            rebuild(partition, topology)
                    .askedForFileTransfer
                    .addAll(topology.settled().owners(partition));
            nearlyDone.add(partition);
        }
    }

    /** Whether the partition is incomplete and must still be compared with {@code peer}. */
    boolean willCompare(int partition, NodeId peer) {
        long loss = incompletePartitions.lossOf(partition);
        Rebuild rebuild = rebuilds.get(partition);
        return loss != IncompletePartitions.NONE
                && (rebuild == null || rebuild.loss != loss || !rebuild.comparedWith.contains(peer));
    }

    private static boolean isDue(@Nullable Backoff backoff, long nowNanos) {
        return backoff == null || backoff.isDue(nowNanos);
    }

    /**
     * Whether an incomplete partition has been compared with every other settled owner that a change in progress does
     * not exclude. An evicted owner must be compared too, because its writes have not been given up as lost.
     */
    boolean isComparedWithAllButExcluded(int partition, ClusterView view) {
        Rebuild rebuild = rebuilds.get(partition);
        return rebuild != null
                && rebuild.isFor(incompletePartitions.lossOf(partition), view.topology())
                && view.topology().settled().owners(partition).stream()
                        .filter(owner ->
                                view.serves(owner) || view.topology().latest().isEvicted(owner))
                        .allMatch(owner -> owner.equals(self) || rebuild.comparedWith.contains(owner));
    }

    /**
     * Notes the end of an exchange.
     *
     * @param loss the number of the partition's loss when the exchange began
     * @param coveredAllBuckets whether it covered all buckets
     * @param receivedAll whether this node has everything that the peer held, even if the peer could not store all that
     *     it lacked
     * @param topology the current one
     */
    void ended(
            PartitionPeer partitionPeer,
            long loss,
            boolean coveredAllBuckets,
            ExchangeStatus exchangeStatus,
            boolean receivedAll,
            Topology topology,
            long nowNanos) {
        // The exchange was no part of a rebuild, or the partition has lost data again since it began, perhaps the very
        // data that it brought.
        if (loss == IncompletePartitions.NONE || loss != incompletePartitions.lossOf(partitionPeer.partition())) {
            return;
        }
        Rebuild rebuild = rebuild(partitionPeer.partition(), topology);
        if (receivedAll) {
            rebuild.backoffs.remove(partitionPeer.peer());
            if (coveredAllBuckets) {
                rebuild.comparedWith.add(partitionPeer.peer());
                // Go on with this partition's next owner, so that it is complete before another one is begun.
                next = partitionPeer.partition();
            }
        } else if (exchangeStatus == ExchangeStatus.BUSY) {
            busy(partitionPeer, topology, nowNanos);
        } else {
            rebuild.backoffOf(partitionPeer.peer()).failed(nowNanos);
        }
    }

    /** Tries again in a moment, because a tree is not built yet, here or at the peer. */
    void busy(PartitionPeer partitionPeer, Topology topology, long nowNanos) {
        Rebuild rebuild = rebuild(partitionPeer.partition(), topology);
        Backoff backoff = rebuild.backoffOf(partitionPeer.peer());
        backoff.reset();
        backoff.pause(ExchangeSchedule.TREE_RETRY_MILLIS, nowNanos);
    }

    private void barrierPersisted(int partition, WriteId writeId, Effects out) {
        Rebuild rebuild = rebuilds.get(partition);
        if (rebuild == null || !writeId.equals(rebuild.barrierWrite)) {
            return;
        }
        rebuilds.remove(partition);
        incompletePartitions.markComplete(partition, rebuild.loss, rebuild.epoch);
        hasCompleted = true;
        out.count(MetricEvent.PARTITION_REBUILT);
    }

    /** Whether a rebuild has ended since the last call. */
    boolean takeCompletion() {
        boolean taken = hasCompleted;
        hasCompleted = false;
        return taken;
    }
}
