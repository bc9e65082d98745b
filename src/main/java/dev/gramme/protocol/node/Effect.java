package dev.gramme.protocol.node;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.ExchangeReport;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PurgeReport;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.node.admin.BackupReply;
import dev.gramme.protocol.node.admin.ClusterCommandOutcome;
import dev.gramme.protocol.node.admin.Explanation;
import dev.gramme.protocol.node.admin.KeyComparison;
import dev.gramme.protocol.node.admin.RestoreOutcome;
import dev.gramme.protocol.node.follow.FollowDecision;
import dev.gramme.protocol.node.reads.DiskRead;
import dev.gramme.protocol.node.rollback.SavedMarks;
import dev.gramme.protocol.node.transition.PersistedTopology;
import dev.gramme.protocol.snapshot.SnapshotReply;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An action that a {@link DataPlane} or the {@link ControlPlane} returns instead of performing it, such as sending a
 * message, writing to the log or answering a client. The runtime, or the simulator, carries out the effects of an event
 * in order, before the plane's next event. Results come back as {@link Event}s.
 *
 * <p>Planes are state machines without I/O. A node has one control plane, for members, ring, bucket properties and
 * access keys, and several data planes, which divide the partitions among them. Each runs on its own queue of events,
 * its <em>loop</em>. An answer repeats the {@code request} number of the event that asked. A <em>bridge</em> is the
 * address at which a node listens to other nodes.
 */
public sealed interface Effect {
    /** Only from the control plane. */
    sealed interface OfControl extends Effect {}

    /** Only from data planes. */
    sealed interface OfData extends Effect {}

    /** Send a message, without waiting. It is undeliverable if it is still queued at its deadline. */
    record Send(NodeId to, Message message, long deadlineNanos) implements Effect {
        public Send(NodeId to, Message message) {
            this(to, message, Effects.NO_DEADLINE);
        }
    }

    /**
     * Make these mutations visible at once and durable soon. {@link Event.Persisted} or {@link Event.PersistFailed}
     * answers.
     */
    record Persist(WriteId writeId, List<Mutation> mutations) implements OfData {}

    /** Run this read on another thread. {@link Event.ReadEnded} answers. */
    record Read(DiskRead read) implements OfData {}

    /**
     * An event that was set aside until its keys were read from the disk can be handled now: add an
     * {@link Event.Resumed} to the end of this loop's queue.
     */
    record Resume(long id) implements OfData {}

    record PutDone(long request, PutOutcome outcome) implements OfData {}

    record GetDone(long request, GetOutcome outcome) implements OfData {}

    record ListDone(long request, ListOutcome outcome) implements OfData {}

    record ExplainDone(long request, Explanation explanation) implements OfData {}

    /** Answers {@link Event.BackUp}. */
    record BackedUp(long request, BackupReply answer) implements OfData {}

    /** Answers {@link Event.Snapshot}. */
    record SnapshotDone(long request, SnapshotReply answer) implements OfData {}

    /** Answers {@link Event.Restore}. */
    record RestoreDone(long request, RestoreOutcome outcome) implements OfData {}

    /** Give this view (the ring, and which members are up) to every plane of this node. */
    record PublishView(ClusterView view) implements OfControl {}

    /**
     * Store the bucket properties for the next start, and give them to every plane of this node.
     *
     * @param changed the buckets that are not stored in this form yet
     */
    record PublishBuckets(Catalogue buckets, List<BucketProperties> changed) implements OfControl {}

    /**
     * Store the access keys for the next start, and check requests by them from now on. {@link Event.AccessKeysSaved}
     * answers.
     */
    record PublishAccessKeys(AccessKeyTable accessKeys) implements OfControl {}

    /** Answers {@link Event.SetBucket} and the like. {@code error} is empty unless the properties were refused. */
    record BucketSet(long request, BucketProperties properties, String error) implements OfControl {}

    /**
     * Send to the node at {@code address} (host:port of a bridge), a seed whose id is not known. The message may be
     * lost without notice.
     */
    record Contact(String address, Message message) implements OfControl {}

    /**
     * Keep connections to these nodes and to no others.
     *
     * @param bridges addresses (host:port) of their bridges, by id
     * @param formats the newest wire format that each node understands, for those that have said so; the others
     *     understand the oldest
     */
    record PublishPeers(SortedMap<NodeId, String> bridges, SortedMap<NodeId, Integer> formats) implements OfControl {
        public PublishPeers(SortedMap<NodeId, String> bridges) {
            this(bridges, new TreeMap<>());
        }
    }

    /**
     * Store the ring and the addresses of its members for the next start, in place of what was stored before.
     * {@link Event.TopologyPersisted} answers; no other node hears of the ring until then.
     *
     * @param incompleteBefore if not 0, first mark all partitions that this node held before this epoch (version of its
     *     topology) as incomplete, so that they are compared with the other owners. After a crash between the two
     *     writes, the old ring is still stored, so the node discovers the loss again
     */
    record PersistTopology(long sequence, PersistedTopology topology, long incompleteBefore) implements OfControl {}

    /**
     * Store the marks for the next start. {@link Event.MarksSaved} answers.
     *
     * @param witness if not null, this member has shown that the disk was rolled back. First take new actors and mark
     *     all partitions incomplete, and store nothing if that fails
     * @param isWiped whether a member remembers an earlier disk, whose loss is therefore certain. Likewise, first mark
     *     all partitions damaged
     */
    record SaveMarks(SavedMarks marks, @Nullable NodeId witness, boolean isWiped) implements OfControl {}

    /** Continue with the actor of the last run, if it was shut down cleanly and no data has been lost since. */
    record ResumeActor() implements OfControl {}

    /** Answers {@link Event.Administer} and {@link Event.ChangeAccessKeys}. */
    record Administered(long request, ClusterCommandOutcome answer) implements OfControl {}

    /** Answers {@link Event.CompareAccessKeys}. */
    record AccessKeysCompared(long request, KeyComparison result) implements OfControl {}

    /**
     * Reports to the control plane that this loop has answered all requests that it began before the topology of {@code
     * epoch}.
     */
    record CaughtUp(long epoch) implements OfData {}

    /** Give this event to the control plane of this node. */
    record TellControl(Event.ForControl event) implements OfData {}

    /**
     * An anti-entropy exchange with another owner has ended, for operators to see.
     *
     * @param remaining exchanges of loop {@code loop} that an {@link Event.RepairNow} asked for and that are still to
     *     come
     */
    record ExchangeEnded(int loop, ExchangeReport exchangeReport, int remaining) implements OfData {}

    /**
     * Two copies of one version of {@code key} differ, so one of them was altered. All owners will keep the same copy.
     * For operators to see.
     */
    record VersionAltered(Key key) implements OfData {}

    /**
     * A transaction has held a lock on {@code key} for too long, or has left unfinished the hidden {@code key} that
     * holds its outcome. Have this node's {@link dev.gramme.protocol.transaction.Transactions} commit or abort it.
     */
    record Overdue(Key key, KeyLock lock) implements OfData {}

    /** A round of purging old tombstones that loop {@code loop} led has ended, for operators to see. */
    record PurgeRoundEnded(int loop, PurgeReport purgeReport) implements OfData {}

    /**
     * Carry out this decision of the {@link dev.gramme.protocol.node.follow.SizeFollower}, which makes the ring match a
     * Kubernetes StatefulSet. If it is to create the first ring, the control plane has done that already.
     */
    record Followed(FollowDecision decision) implements OfControl {}

    /** This node must stop, because it can't be part of the cluster. */
    record Stop(String reason) implements OfControl {}

    /** A countable event happened {@code amount} times. */
    record Observed(MetricEvent metricEvent, long amount) implements Effect {}
}
