package dev.gramme.protocol.node;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.node.admin.BackupRequest;
import dev.gramme.protocol.node.admin.ClusterCommand;
import dev.gramme.protocol.node.admin.RestoreOptions;
import dev.gramme.protocol.node.follow.PodObservation;
import dev.gramme.protocol.node.reads.DiskRead;
import dev.gramme.protocol.snapshot.SnapshotStep;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The input of a {@link DataPlane} or the {@link ControlPlane}: a client's request, a message, the result of an earlier
 * {@link Effect}, or the passing of time. A plane handles one event at a time.
 *
 * <p>Planes are state machines without I/O. A node has one control plane, for members, ring, bucket properties and
 * access keys, and several data planes, which divide the partitions among them. Each runs on its own queue of events,
 * its <em>loop</em>. A key's <em>state</em> is all that a replica holds of it.
 */
public sealed interface Event {
    /** Only for the control plane. */
    sealed interface ForControl extends Event {}

    /** Only for data planes. */
    sealed interface ForData extends Event {}

    /**
     * A client's request. The effect that answers it bears the same {@code request} number, which the caller chooses.
     */
    sealed interface ClientRequest extends ForData {}

    /** A client writes. {@link Effect.PutDone} answers. */
    record Put(long request, PutCommand command) implements ClientRequest {}

    /**
     * A client writes several records (items with a sort key) of one key, which each owner stores together. Each has
     * its own answer.
     */
    record PutTogether(List<Put> puts) implements ForData {}

    /** A client renews the expiry of a value that it has read. {@link Effect.PutDone} answers. */
    record Renew(long request, Renewal renewal) implements ClientRequest {}

    /** A client reads. {@link Effect.GetDone} answers. */
    record Get(long request, GetCommand command) implements ClientRequest {}

    /** A client wants a page of a listing. {@link Effect.ListDone} answers. */
    record ListPage(long request, ListCommand command) implements ClientRequest {}

    /** An operator asks what each replica holds of a key. {@link Effect.ExplainDone} answers. */
    record Explain(long request, Key key) implements ForData {}

    /**
     * Compare all partitions of this loop with all their other owners now.
     *
     * @param bucket repair only its keys; null for all
     */
    record RepairNow(@Nullable String bucket) implements ForData {}

    /** A backup asks for a page of what this node holds. {@link Effect.BackedUp} answers. */
    record BackUp(long request, BackupRequest asked) implements ForData {}

    /**
     * A consistent backup takes a step of its snapshot, which preserves the strong keys as of one instant.
     * {@link Effect.SnapshotDone} answers.
     *
     * @param maxBytes the heap that the snapshot may take in this loop
     */
    record Snapshot(long request, long id, SnapshotStep step, long maxBytes) implements ForData {}

    /**
     * Bring these states to all owners of their keys. The keys belong to partitions of this loop. {@link
     * Effect.RestoreDone} answers.
     */
    record Restore(long request, RestoreOptions options, List<Message.KeyState> records) implements ClientRequest {}

    /** A message arrived. */
    record Received(NodeId from, Message message) implements Event {}

    /**
     * A message was certainly not delivered: there is no connection, or the peer's queue is full. Messages can also be
     * lost without this event.
     */
    record Undeliverable(NodeId to, Message message) implements Event {}

    /** The mutations of the {@link Effect.Persist} with this {@code writeId} are durable. */
    record Persisted(WriteId writeId) implements ForData {}

    /**
     * The mutations of the {@link Effect.Persist} with this {@code writeId} are not durable and will not become so.
     *
     * @param full the disk is full: the node goes on reading and refuses writes. Otherwise the disk is broken and the
     *     node is stopping
     */
    record PersistFailed(WriteId writeId, boolean full) implements ForData {}

    /** The read of an {@link Effect.Read} has run. */
    record ReadEnded(DiskRead read) implements ForData {}

    /** Answers {@link Effect.Resume}: handle the event that was set aside until its keys were read from the disk. */
    record Resumed(long id) implements ForData {}

    /** The keys that a component has asked for are in memory now. Only the plane itself creates this event. */
    record Loaded(Consumer<EventContext> then) implements ForData {}

    /** The control plane published a new view: the ring, and which members are up. */
    record ViewChanged(ClusterView view) implements ForData {}

    /** The control plane published new bucket properties. The map, by bucket, is unmodifiable. */
    record BucketsChanged(SortedMap<String, BucketProperties> buckets) implements ForData {}

    /**
     * Set the named properties of a bucket, and allow records if {@code properties} does. The time in them is ignored.
     * {@link Effect.BucketSet} answers.
     */
    record SetBucket(long request, BucketProperties properties, Set<BucketProperty<?>> named) implements ForControl {
        /** Sets all properties. */
        public SetBucket(long request, BucketProperties properties) {
            this(request, properties, BucketProperty.timed());
        }
    }

    /**
     * Validate the new properties of a DynamoDB table's bucket and give them a time, but do not store them, because the
     * nodes must agree on them first. {@link Effect.BucketSet} answers.
     */
    record DraftBucket(long request, BucketProperties properties) implements ForControl {}

    /**
     * Merge the properties of these DynamoDB tables' buckets, on which the nodes have agreed. {@link Effect.BucketSet}
     * answers.
     */
    record LearnBuckets(long request, List<BucketProperties> buckets) implements ForControl {}

    /** All partitions have the entries of this index. */
    record IndexBuilt(String bucket, Index index) implements ForControl {}

    /** An operator changes the access keys. {@link Effect.Administered} answers. */
    record ChangeAccessKeys(long request, AccessKeyChange change) implements ForControl {}

    /**
     * A client asks for something that needs the permission {@code admin}, or the keys were changed: do most members
     * have the same keys? {@link Effect.AccessKeysCompared} answers.
     *
     * @param toAll whether to wait for all members that are up
     */
    record CompareAccessKeys(long request, boolean toAll) implements ForControl {}

    /** The table of an {@link Effect.PublishAccessKeys} is on the disk, or the disk has refused it. */
    record AccessKeysSaved(AccessKeyTable accessKeys) implements ForControl {}

    /**
     * This node's own state changed.
     *
     * @param ready false while the node stops to be started again
     */
    record SelfChanged(boolean ready, boolean writable) implements ForControl {}

    /** The approximate size of the states that this node holds as an owner, in bytes. Reported periodically. */
    record StoredBytesChanged(long bytes) implements ForControl {}

    /** The commit log has fsynced more records since this was last reported. */
    record LogAdvanced() implements ForControl {}

    /**
     * Answers {@link Effect.SaveMarks}.
     *
     * @param isRebuilding whether it has marked all partitions incomplete
     */
    record MarksSaved(boolean isRebuilding, boolean isSaved) implements ForControl {}

    /** A node with {@code --follow} has read again how many pods its Kubernetes StatefulSet asks for. */
    record PodObserved(PodObservation observation) implements ForControl {}

    /** An operator sends a command about the ring. {@link Effect.Administered} answers. */
    record Administer(long request, ClusterCommand command) implements ForControl {}

    /**
     * The write of the {@link Effect.PersistTopology} with this {@code sequence} has ended. {@code error} says why it
     * failed; it is empty if the topology is on the disk.
     */
    record TopologyPersisted(long sequence, String error) implements ForControl {}

    /**
     * Loop {@code loop} has answered all requests that it began before version {@code epoch} of this node's routing
     * (its topology). A ring change waits for this {@link Effect.CaughtUp} from every loop.
     */
    record LoopCaughtUp(int loop, long epoch) implements ForControl {}

    /**
     * A data plane reports that it has durably copied {@code partition}, as the ring change {@code proposal} requires.
     */
    record PartitionReceived(Proposal.Id proposal, int partition, long keys, long bytes) implements ForControl {}

    /**
     * A data plane reports that {@code source} can't send {@code partition} now, for operators to see.
     *
     * @param why {@link ReplicaStatus#STORAGE_BROKEN}, {@link ReplicaStatus#LACKING} or {@link ReplicaStatus#OUTDATED}
     */
    record TransferRefused(Proposal.Id proposal, int partition, NodeId source, ReplicaStatus why)
            implements ForControl {}

    /** A data plane reports that {@code bytes} more of {@code partition} have arrived, for operators to see. */
    record TransferProgressed(Proposal.Id proposal, int partition, long bytes) implements ForControl {}

    /**
     * The present addresses (host:port) of the configured seeds. Sent at the start, and again when their names resolve
     * to others.
     */
    record SeedsResolved(List<String> addresses) implements ForControl {}

    /**
     * Time has passed. Sent when {@link DataPlane#dueNanos} or {@link ControlPlane#dueNanos} says.
     *
     * @param queued events that wait for the loop
     */
    record Tick(int queued) implements Event {
        /** For a loop without waiting events. */
        public Tick() {
            this(0);
        }
    }

    /** Returns how long a client waits for the answer; the longest timeout if the event names none. */
    static int timeoutMillis(Event event) {
        return switch (event) {
            case Get get -> get.command().options().timeoutMillis();
            case Put put -> put.command().options().timeoutMillis();
            case PutTogether batch -> timeoutMillis(batch.puts().getFirst());
            case Renew renew -> renew.renewal().options().timeoutMillis();
            default -> RequestOptions.MAX_TIMEOUT_MILLIS;
        };
    }
}
