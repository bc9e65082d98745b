package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.reads.DiskRead;
import dev.gramme.protocol.erasure.ErasureTask;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The input of a {@link DataPlane}. Requests are answered by a {@link DataEffect.Answer}. */
public sealed interface DataEvent extends Event {
    /**
     * A client's request. The effect that answers it bears the same {@code request} number, which the caller chooses.
     */
    sealed interface ClientRequest extends DataEvent {}

    /** A client writes. The answer is a {@link PutOutcome}. */
    record Put(long request, PutCommand command) implements ClientRequest {}

    /**
     * A client writes several records (items with a sort key) of one key, which each owner stores together. Each has
     * its own answer. So this is no {@link ClientRequest}: the plane admits or refuses each put by itself.
     */
    record PutTogether(List<Put> puts) implements DataEvent {}

    /** A client renews the expiry of a value that it has read. The answer is a {@link PutOutcome}. */
    record Renew(long request, Renewal renewal) implements ClientRequest {}

    /** A client reads. The answer is a {@link GetOutcome}. */
    record Get(long request, GetCommand command) implements ClientRequest {}

    /** A client wants a page of a listing. The answer is a {@link ListOutcome}. */
    record ListPage(long request, ListCommand command) implements ClientRequest {}

    /**
     * A query waits for the index updates of this loop's earlier writes. The answer is a {@link Boolean}: whether they
     * were stored in time.
     */
    record AwaitIndexes(long request, int timeoutMillis) implements DataEvent {}

    /** An operator asks what each replica holds of a key. The answer is an {@link Explanation}. */
    record Explain(long request, Key key) implements DataEvent {}

    /**
     * Compare all partitions of this loop with all their other owners now.
     *
     * @param bucket repair only its keys; null for all
     */
    record RepairNow(@Nullable String bucket) implements DataEvent {}

    /**
     * The last boot acknowledged writes before their fsync, and did not shut down cleanly. Index updates may have been
     * lost, so the indexes must be checked. One loop is told, because a check covers the whole cluster.
     */
    record UnsyncedCrash() implements DataEvent {}

    /**
     * Work on this step of an erasure from now on. The answer is its {@link StepProgress} so far.
     *
     * @param task null to stop
     */
    record Erase(long request, @Nullable ErasureTask task) implements DataEvent {}

    /** A backup asks for a page of what this node holds. The answer is a {@link BackupReply}. */
    record BackUp(long request, BackupRequest asked) implements DataEvent {}

    /**
     * A consistent backup takes a step of its snapshot, which preserves the strong keys as of one instant.
     * The answer is a {@link SnapshotReply}.
     *
     * @param maxBytes the heap that the snapshot may take in this loop
     */
    record Snapshot(long request, long id, SnapshotStep step, long maxBytes) implements DataEvent {}

    /**
     * Bring these states to all owners of their keys. The keys belong to partitions of this loop. The answer is a
     * {@link RestoreOutcome}.
     */
    record Restore(long request, RestoreOptions options, List<Message.KeyState> keyStates) implements ClientRequest {}

    /** A message arrived. */
    record Received(NodeId from, Message message) implements DataEvent {}

    /**
     * A message was certainly not delivered: there is no connection, or the peer's queue is full. Messages can also be
     * lost without this event.
     */
    record Undeliverable(NodeId to, Message message) implements DataEvent {}

    /** The mutations of the {@link DataEffect.Persist} with this {@code writeId} are durable. */
    record Persisted(WriteId writeId) implements DataEvent {}

    /** The read of an {@link DataEffect.Read} has run. */
    record ReadEnded(DiskRead read) implements DataEvent {}

    /**
     * Answers {@link DataEffect.Resume}: handle the event that was set aside until its keys were read from the disk.
     */
    record Resumed(long id) implements DataEvent {}

    /**
     * The keys that a component has asked for are in memory now. Only the plane itself creates this event.
     *
     * @param get null unless the key is loaded for a get. If the disk stalls, a get that the other owners can serve
     *     goes on without the key, and does not time out
     * @param work the background work whose budget pays for the reads; null if they are for a request
     */
    record Loaded(
            Consumer<EventContext> then,
            @Nullable GetCommand get,
            @Nullable BackgroundWork work) implements DataEvent {}

    /** The control plane published a new view: the ring, and which members are up. */
    record ViewChanged(ClusterView view) implements DataEvent {}

    /** The control plane published new bucket properties. The map, by bucket, is unmodifiable. */
    record BucketsChanged(SortedMap<String, BucketProperties> buckets) implements DataEvent {}

    /**
     * Time has passed. Sent when {@link DataPlane#dueNanos} says.
     *
     * @param queued how many events wait for the loop; only for operators to see
     */
    record Tick(int queued) implements DataEvent {
        /** For a loop without waiting events. */
        public Tick() {
            this(0);
        }
    }

    /**
     * Returns how long a client waits for the answer, after which a parked request must not begin; the longest timeout
     * if the event names none. A request is parked while its key is read from the disk. A client that has given up may
     * have written something newer since, which a late write could undo.
     */
    static int timeoutMillis(DataEvent event) {
        return switch (event) {
            case Get get -> get.command().options().timeoutMillis();
            case Put put -> put.command().options().timeoutMillis();
            case PutTogether batch -> timeoutMillis(batch.puts().getFirst());
            case Renew renew -> renew.renewal().options().timeoutMillis();
            default -> RequestOptions.MAX_TIMEOUT_MILLIS;
        };
    }
}
