package dev.gramme.protocol.coordinator;

import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.item.ProposedItemWrite;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.core.replica.LocalReplica;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.deletion.BackgroundDelete;
import org.jspecify.annotations.Nullable;

/** A request that ends with a {@link PutOutcome}, with its partition, quorum and deadline worked out. */
public sealed interface CoordinatorRequest permits CommandRequest, PutRequest {
    ReplyTarget replyTarget();

    Key key();

    RequestOptions options();

    /** Null unless the request is a single {@link PutCommand}. */
    @Nullable
    Action action();

    int partition();

    /** W in the newest ring, as error messages report it. {@code WritePlan} works out the W of each ring itself. */
    int needed();

    long deadlineNanos();

    /** Whether the bucket is strong. The node that forwards a command may know that before this one. */
    default boolean isStrong() {
        return false;
    }

    default boolean isRead() {
        return false;
    }

    /**
     * Whether nodes with full disks take part, because they could never be emptied otherwise. That goes for deletes and
     * the status of a background delete. It also goes for what reads and deletes may have to wait for: the release of a
     * lock, and the trim of a key's unsent changes.
     */
    default boolean freesSpace() {
        return switch (action()) {
            case null -> isRead();
            case Action.Put(Content content) ->
                content.tombstone() || key().bucket().equals(BackgroundDelete.JOBS_BUCKET);
            case Action.ItemChange change -> ProposedItemWrite.deletes(change);

            case Action.Release release -> true;
            case Action.Trim trim -> true;
            case Action.Patch patch -> false;
            case Action.Lock lock -> false;
            case Action.Restore restore -> false;
        };
    }

    /** Returns the view that says which nodes can store this write. */
    default ClusterView routing(ClusterView view) {
        return freesSpace() ? view.forDeletes() : view;
    }

    /** Returns the kind of quorum. A local one counts only this data centre, which is never enough for a strong key. */
    default Quorum quorum() {
        Quorum asked = options().quorum();
        return asked == Quorum.LOCAL && isStrong() ? Quorum.STRICT : asked;
    }

    /** Whether only owners count, and no fallbacks. */
    default boolean isStrict() {
        return options().strict();
    }

    default void answer(PutOutcome outcome, EventContext event) {
        replyTarget()
                .answer(
                        isOvertakenByDeletion(event.cluster())
                                ? new PutOutcome.Indeterminate(0, needed(), "the table or bucket has just been deleted")
                                : outcome,
                        event);
    }

    /**
     * Whether the DynamoDB table has been deleted, and the receiver would take the outcome for one in a live table. A
     * command that was waiting here when this node heard of the deletion can still succeed, because it joins a new
     * round, which the other owners admit. If a transaction committed with such a lock, its retry would get the
     * remembered success, and never write to a new table of the same name.
     */
    private boolean isOvertakenByDeletion(ClusterState cluster) {
        return replyTarget() instanceof ReplyTarget.Peer peer
                ? RetiredBuckets.isMissedBy(peer.id(), key().bucket(), cluster)
                : action() instanceof Action.Lock && RetiredBuckets.isRetired(key().bucket(), cluster);
    }

    /**
     * Answers that the put was refused. If this node knows an earlier attempt of the same put, the outcome is
     * indeterminate, because that attempt may still appear.
     */
    default void refuse(PutOutcome.Failed refusal, CoordinatorContext context, EventContext event) {
        boolean isKnown = !context.ownDisk().isBypassed(key(), event.cluster())
                && knowsEarlierAttempt(refusal.failure(), context.local(), event);
        answer(isKnown ? new PutOutcome.Indeterminate(1, needed(), refusal.detail()) : refusal, event);
    }

    private boolean knowsEarlierAttempt(Failure failure, LocalReplica local, EventContext event) {
        // A first attempt may have been written although its retry finds too few nodes or no disk space. The same goes
        // for an overload, but an overloaded node must refuse without reading the key. All other refusals would have
        // stopped the first attempt too.
        boolean isCausedByNodes = failure == Failure.UNAVAILABLE || failure == Failure.STORAGE_FULL;
        if (!isCausedByNodes || !(action() instanceof Action action)) {
            return false;
        }
        ReadResult held = local.read(partition(), key(), event.cluster());
        Bytes idempotencyKey = action.idempotencyKey();
        return held != null
                && (held.state().find(idempotencyKey) != null
                        || held.state().replaced().find(idempotencyKey) != null
                        || DocumentState.remembers(held.state(), action));
    }
}
