package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.ReplicaStore;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether handling an event may block on the disk, for {@link DataPlane#mayWaitForDisk}. If it can't, the
 * runtime may handle the event on a network thread (a Vert.x event loop), which must never block. Otherwise it needs a
 * thread that may.
 *
 * <p>The prediction errs on the side of "may block". The main exception is a request or reply about one key whose state
 * is in memory, in a partition of which this node keeps no hint.
 */
final class DiskWaits {
    private final NodeId self;
    private final ReplicaStore store;
    private final Hints hints;
    private final OutboxStore outbox;
    private final DotSource dots;
    private final Coordinator coordinator;
    private final WriteWaiters writeWaiters;
    private final RecordBundles bundles;

    DiskWaits(
            NodeId self,
            ReplicaStore store,
            Hints hints,
            OutboxStore outbox,
            DotSource dots,
            Coordinator coordinator,
            WriteWaiters writeWaiters,
            RecordBundles bundles) {
        this.self = self;
        this.store = store;
        this.hints = hints;
        this.outbox = outbox;
        this.dots = dots;
        this.coordinator = coordinator;
        this.writeWaiters = writeWaiters;
        this.bundles = bundles;
    }

    /** Whether handling the event may block on the disk. Unless a case below knows better, it may. */
    boolean arePossible(DataEvent event, ClusterState clusterState) {
        return switch (event) {
            case DataEvent.Get get -> isNeededFor(get.command().key(), clusterState);
            case DataEvent.Put put -> isNeededFor(put.command().key(), clusterState);
            case DataEvent.Received received -> arePossible(received.message(), clusterState);
            case DataEvent.ReadEnded ended -> ended.read().mayWaitAtEnd();
            // The waiters of a joined write are registered under the ids of its parts, which are not looked up here.
            case DataEvent.Persisted persisted ->
                bundles.isJoined(persisted.writeId()) || writeWaiters.mayWaitForDisk(persisted.writeId());
            default -> true;
        };
    }

    private boolean arePossible(Message message, ClusterState clusterState) {
        return switch (message) {
            case Message.Requests several -> true;
            case Message.KeyRequest request -> isNeededFor(request.key(), clusterState);
            // A reply continues the operation that waits for it. onlyKeyAfterReply names the one key that this can
            // touch, or is null if there may be others.
            case Message.ReplicaPutReply reply -> isNeededFor(coordinator.onlyKeyAfterReply(reply.id()), clusterState);
            case Message.CoordinatePutReply reply ->
                isNeededFor(coordinator.onlyKeyAfterReply(reply.id()), clusterState);
            case Vote vote -> isNeededFor(coordinator.onlyKeyAfterReply(vote.id()), clusterState);
            case Message.ReplicaGetReply reply -> isNeededAfterRead(reply.id(), reply.purgedFence(), clusterState);
            case Message.ReplicaDigest reply -> isNeededAfterRead(reply.id(), reply.purgedFence(), clusterState);
            default -> true;
        };
    }

    private boolean isNeededAfterRead(long id, PurgeFence purgedFence, ClusterState clusterState) {
        Key key = coordinator.onlyKeyAfterReply(id);
        return key == null || isNeededFor(key, clusterState) || tellsOfPurge(purgedFence, key, clusterState);
    }

    /**
     * Whether a request about this key may need the disk: to reserve more dots, or to read hints, the key's own
     * versions, or the outbox.
     *
     * @param key null if the states of other keys may be needed too
     */
    private boolean isNeededFor(@Nullable Key key, ClusterState clusterState) {
        if (key == null || dots.mayWait()) {
            return true;
        }
        int partition = clusterState.partitionOf(key);
        boolean isOwner = clusterState.owns(self, partition);
        // A read merges the key's hints, and a write may extend them. They have a file of their own, and the prediction
        // does not look into it, so any hint in the partition counts.
        return hints.hasAny(partition)
                || mayReadOutbox(key, partition, clusterState)
                || (isOwner && !store.isInMemory(partition, key));
    }

    /** A write of a strong or an indexed key may have to read the outbox entry that it replaces. */
    private boolean mayReadOutbox(Key key, int partition, ClusterState clusterState) {
        return outbox.hasAny(partition)
                && (clusterState.policy(key) == ConflictPolicy.STRONG
                        || !clusterState.bucket(key.bucket()).indexes().isEmpty());
    }

    /**
     * Whether the reply shows that this node has missed a purge of tombstones: the sender has carried out a later one
     * than this node has agreed to. This node then moves the partition's data to quarantine, which needs the disk.
     */
    private static boolean tellsOfPurge(PurgeFence purgedFence, Key key, ClusterState clusterState) {
        return purgedFence.isNewerThan(clusterState.purgeFences().promisedFence(clusterState.partitionOf(key)));
    }
}
