package dev.gramme.protocol.controlplane;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.protocol.controlplane.follow.FollowDecision;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A request of the {@link ControlPlane} to the runtime. */
public sealed interface ControlEffect extends Effect {
    /** Send a message, without waiting. It is undeliverable if it is still queued at its deadline. */
    record Send(NodeId to, Message message, long deadlineNanos) implements ControlEffect {
        public Send(NodeId to, Message message) {
            this(to, message, Effects.NO_DEADLINE);
        }
    }

    /** Give this view (the ring, and which members are up) to every plane of this node. */
    record PublishView(ClusterView view) implements ControlEffect {}

    /**
     * Store the bucket properties for the next start, and give them to every plane of this node. {@link
     * ControlEvent.BucketsSaved} answers.
     *
     * @param changed the buckets that are not stored in this form yet, or that {@code buckets} no longer has
     */
    record PublishBuckets(long version, Catalogue buckets, List<BucketProperties> changed) implements ControlEffect {}

    /**
     * Store the access keys for the next start, and check requests by them from now on. {@link
     * ControlEvent.AccessKeysSaved} answers.
     */
    record PublishAccessKeys(AccessKeyTable accessKeys) implements ControlEffect {}

    /**
     * Answers {@link ControlEvent.SetBucket} and the like.
     *
     * @param error for the client; empty if the change is {@link Result#ACCEPTED}
     */
    record BucketSet(long request, BucketProperties properties, Result result, String error) implements ControlEffect {
        /** Only an accepted or an unsaved change has an effect. */
        public enum Result {
            ACCEPTED,
            INVALID,
            /** The change needs a confirmed time, or a cluster version that has risen. */
            NOT_READY,
            /** The bucket's name is not free yet. */
            BEING_DROPPED,
            /** This node's disk has refused an earlier change, and would refuse this one too. */
            DISK_FULL,
            /** The node uses the change, but no disk is known to have it, so a restart may undo it. */
            UNSAVED
        }

        public BucketSet(long request, BucketProperties accepted) {
            this(request, accepted, Result.ACCEPTED, "");
        }

        public boolean isAccepted() {
            return result == Result.ACCEPTED;
        }
    }

    /**
     * Send to the node at {@code address} (host:port of a bridge), a seed whose id is not known. The message may be
     * lost without notice.
     */
    record Contact(String address, Message message) implements ControlEffect {}

    /**
     * Keep connections to these nodes and to no others.
     *
     * @param bridges addresses (host:port) of their bridges, by id
     */
    record PublishPeers(SortedMap<NodeId, String> bridges) implements ControlEffect {}

    /**
     * Store the ring and the addresses of its members for the next start, in place of what was stored before.
     * {@link ControlEvent.TopologyPersisted} answers; no other node hears of the ring until then.
     *
     * @param incompleteBefore if not 0, first mark all partitions that this node held before this epoch (version of its
     *     topology) as incomplete, so that they are compared with the other owners. After a crash between the two
     *     writes, the old ring is still stored, so the node discovers the loss again
     */
    record PersistTopology(long sequence, PersistedTopology topology, long incompleteBefore) implements ControlEffect {}

    /**
     * Store the disk epochs for the next start. {@link ControlEvent.EpochsSaved} answers.
     *
     * @param witness if not null, this member has shown that the disk was rolled back. First take new actors and mark
     *     all partitions incomplete, and store nothing if that fails
     * @param isWiped whether a member remembers an earlier disk, whose loss is therefore certain. Likewise, first mark
     *     all partitions damaged
     */
    record SaveEpochs(SavedDiskEpochs epochs, @Nullable NodeId witness, boolean isWiped) implements ControlEffect {}

    /** Stop writing as a provisional actor. Does nothing after a crash, or if lost data has renewed the actor. */
    record SettleActor(ActorReuse actorReuse) implements ControlEffect {}

    /** Answers {@link ControlEvent.Administer} and {@link ControlEvent.ChangeAccessKeys}. */
    record Administered(long request, ClusterCommandOutcome answer) implements ControlEffect {}

    /** Answers {@link ControlEvent.CompareAccessKeys}. */
    record AccessKeysCompared(long request, KeyComparison result) implements ControlEffect {}

    /**
     * Carry out this decision of the {@link dev.gramme.protocol.controlplane.follow.SizeFollower}, which makes the ring
     * match a Kubernetes StatefulSet. If it is to create the first ring, the control plane has done that already.
     */
    record Followed(FollowDecision decision) implements ControlEffect {}

    /** Send this command back as {@link ControlEvent.Administer}, as if an operator had given it. */
    record ChangeRing(ClusterCommand command) implements ControlEffect {}

    /** Write this to the disk, for the next start. Nothing waits for the write. */
    record SaveAttempt(LastAttempt attempt) implements ControlEffect {}

    /** This node must stop, because it can't be part of the cluster. */
    record Stop(String reason) implements ControlEffect {}

    /** A countable event happened {@code amount} times. */
    record Observed(MetricEvent metricEvent, long amount) implements ControlEffect {}
}
