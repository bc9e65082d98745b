package dev.gramme.protocol.controlplane;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.follow.PodObservation;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import java.util.Set;

/** The input of the {@link ControlPlane}. */
public sealed interface ControlEvent extends Event {
    /** A message arrived. */
    record Received(NodeId from, Message.Control message) implements ControlEvent {}

    /**
     * A message was certainly not delivered: there is no connection, or the peer's queue is full. Messages can also be
     * lost without this event.
     */
    record Undeliverable(NodeId to, Message.Control message) implements ControlEvent {}

    /**
     * Set the named properties of a bucket, and allow records if {@code properties} does. The time in them is ignored.
     * {@link ControlEffect.BucketSet} answers once a disk has the change.
     */
    record SetBucket(long request, BucketProperties properties, Set<BucketProperty<?>> named) implements ControlEvent {
        /** Sets all properties. */
        public SetBucket(long request, BucketProperties properties) {
            this(request, properties, BucketProperty.timed());
        }
    }

    /** Begin to drop a bucket. {@link ControlEffect.BucketSet} answers once a disk has that. */
    record DropBucket(long request, String bucket) implements ControlEvent {}

    /** These partitions hold nothing of the bucket that was dropped at {@code time}, and refuse all older data. */
    record DropFenced(String bucket, long time, List<Integer> partitions) implements ControlEvent {}

    /** This node has received an item of a deleted table that it did not have. */
    record DeletedItemsFound(String bucket) implements ControlEvent {}

    /**
     * Validate the new properties of a DynamoDB table's bucket and give them a time, but do not store them, because the
     * nodes must agree on them first. {@link ControlEffect.BucketSet} answers.
     */
    record DraftBucket(long request, BucketProperties properties) implements ControlEvent {}

    /**
     * Merge the properties of these DynamoDB tables' buckets, on which the nodes have agreed. {@link
     * ControlEffect.BucketSet} answers.
     */
    record LearnBuckets(long request, List<BucketProperties> buckets) implements ControlEvent {}

    /**
     * The write of the {@link ControlEffect.PublishBuckets} with this {@code version} has ended. If the disk has
     * refused it, this follows again after each retry.
     */
    record BucketsSaved(long version, boolean isSaved) implements ControlEvent {}

    /** All partitions have the entries of this index. */
    record IndexBuilt(String bucket, Index index) implements ControlEvent {}

    /** The partitions of one data loop have the new entries of an index that is being rebuilt. */
    record IndexRebuilt(String bucket, Index index, LoopPartitions passed) implements ControlEvent {}

    /** Index updates may have been lost, so the whole cluster must check its indexes. */
    record CheckIndexes() implements ControlEvent {}

    /** This node has entries of an index that {@linkplain BucketProperties#mayHaveDropped may be dropped}. */
    record UnknownIndexFound(String bucket, long createdTime) implements ControlEvent {}

    /** An operator changes the access keys. {@link ControlEffect.Administered} answers. */
    record ChangeAccessKeys(long request, AccessKeyChange change) implements ControlEvent {}

    /**
     * A client asks for something that needs the permission {@code admin}, or the keys were changed: do most members
     * have the same keys? {@link ControlEffect.AccessKeysCompared} answers.
     *
     * @param toAll whether to wait for all members that are up, and not only for a majority. Callers set it to learn
     *     which members have missed a change
     */
    record CompareAccessKeys(long request, boolean toAll) implements ControlEvent {}

    /**
     * The table of an {@link ControlEffect.PublishAccessKeys} is on the disk. The node then gossips the table's digest,
     * which confirms the change to other members. If the disk refuses the table, this follows only after a retry.
     */
    record AccessKeysSaved(AccessKeyTable accessKeys) implements ControlEvent {}

    /**
     * This node's own state changed.
     *
     * @param ready false while the node stops to be started again
     */
    record SelfChanged(boolean ready, boolean writable) implements ControlEvent {}

    /** The approximate size of the states that this node holds as an owner, in bytes. Reported periodically. */
    record StoredBytesChanged(long bytes) implements ControlEvent {}

    /**
     * The state of this node's storage, on which ring changes depend. Reported once a second.
     *
     * @param isEmpty whether it has nothing left to hand off
     */
    record StorageObserved(boolean isEmpty, Message.StorageReport report) implements ControlEvent {
        /** Whether none of its partitions may have lost data. */
        public boolean isComplete() {
            return report.incomplete().isEmpty();
        }
    }

    /**
     * The commit log has fsynced more entries since this was last reported. The node then makes a new disk epoch, so
     * that other members can tell if a restored snapshot lacks these entries.
     */
    record LogAdvanced() implements ControlEvent {}

    /**
     * Answers {@link ControlEffect.SaveEpochs}.
     *
     * @param isRebuilding whether it has marked all partitions incomplete
     */
    record EpochsSaved(boolean isRebuilding, boolean isSaved) implements ControlEvent {}

    /** A node with {@code --follow} has read again how many pods its Kubernetes StatefulSet asks for. */
    record PodObserved(PodObservation observation) implements ControlEvent {}

    /** An operator sends a command about the ring. {@link ControlEffect.Administered} answers. */
    record Administer(long request, ClusterCommand command) implements ControlEvent {}

    /**
     * The write of the {@link ControlEffect.PersistTopology} with this {@code sequence} has ended. {@code error} says
     * why it failed; it is empty if the topology is on the disk.
     */
    record TopologyPersisted(long sequence, String error) implements ControlEvent {}

    /**
     * Loop {@code loop} has answered all requests that it began before version {@code epoch} of this node's routing
     * (its topology). A ring change waits for this report from every loop.
     */
    record LoopCaughtUp(int loop, long epoch) implements ControlEvent {}

    /**
     * A data plane reports that it has durably copied {@code partition}, as the ring change {@code proposal} requires.
     */
    record PartitionReceived(Proposal.Id proposal, int partition, long keys, long bytes) implements ControlEvent {}

    /**
     * A data plane reports that {@code source} can't send {@code partition} now, for operators to see.
     *
     * @param why {@link ReplicaStatus#STORAGE_BROKEN}, {@link ReplicaStatus#INCOMPLETE} or {@link
     *     ReplicaStatus#OUTDATED}
     */
    record TransferRefused(Proposal.Id proposal, int partition, NodeId source, ReplicaStatus why)
            implements ControlEvent {}

    /** A data plane reports that {@code bytes} more of {@code partition} have arrived, for operators to see. */
    record TransferProgressed(Proposal.Id proposal, int partition, long bytes) implements ControlEvent {}

    /**
     * The present addresses (host:port) of the configured seeds. Sent at the start, and again when their names resolve
     * to others.
     */
    record SeedsResolved(List<String> addresses) implements ControlEvent {}

    /** Time has passed. Sent when {@link ControlPlane#dueNanos} says. */
    record Tick() implements ControlEvent {}
}
