package dev.gramme.protocol.coordinator;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.item.ProposedItemWrite;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientWrite;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.SharedChange;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.LocalReplica;
import dev.gramme.protocol.core.ReadResult;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.deletion.BackgroundDelete;
import java.util.List;

/**
 * A write that a client or a peer asks of this node, with its partition, quorum and deadline worked out. It is a put or
 * delete, a renewal of an expiry, or several changes of a document that are combined into one put and so
 * {@linkplain SharedVersions share a version}.
 *
 * <p>In a strong bucket, all commands reach the proposer as puts, even a {@linkplain #isRead read} on which the
 * replicas disagree.
 *
 * @param replyTarget receives the outcome
 * @param needed W in the newest ring, as error messages report it. {@code WritePlan} works out the W of each ring
 *     itself
 */
public record PutRequest(ReplyTarget replyTarget, ClientWrite write, int partition, int needed, long deadlineNanos) {
    /** Changes that share a version all get the earliest of their deadlines, so these must be close together. */
    private static final long MAX_DEADLINE_DIFFERENCE_NANOS = 250 * EventContext.NANOS_PER_MILLI;

    public static PutRequest of(ReplyTarget replyTarget, ClientWrite write, EventContext event) {
        BucketProperties bucket = event.cluster().bucket(write.key().bucket());
        int partition = event.cluster().partitionOf(write.key());
        Ring ring = event.cluster().view().topology().latest();
        // Preconditions mark a put as one for a strong bucket, also for a coordinator that has not heard of the bucket
        // yet.
        ClientWrite marked = bucket.policy() == ConflictPolicy.STRONG
                        && write instanceof PutCommand put
                        && !(put.mode() instanceof Preconditions)
                ? put.withMode(Preconditions.NONE)
                : write;
        int needed = write.options().quorum() == Quorum.LOCAL
                ? event.cluster().sites().majorityOf(ring.owners(partition))
                : QuorumRules.ofPut(write.options(), bucket, ring);
        return new PutRequest(
                replyTarget,
                marked,
                partition,
                needed,
                event.nanosIn(write.options().timeoutMillis()));
    }

    /** Returns one request for all changes, which {@linkplain #canShareWith can share} a version. */
    public static PutRequest together(List<PutRequest> requests) {
        PutRequest first = requests.getFirst();
        if (requests.size() == 1) {
            return first;
        }
        List<ReplyTarget> targets =
                requests.stream().map(PutRequest::replyTarget).toList();
        List<PutCommand> commands =
                requests.stream().map(request -> (PutCommand) request.write).toList();
        long earliestNanos =
                requests.stream().mapToLong(PutRequest::deadlineNanos).min().getAsLong();
        return new PutRequest(
                new ReplyTarget.All(targets), new SharedChange(commands), first.partition, first.needed, earliestNanos);
    }

    /** Whether this is a change of a document without a read before it: see {@link SharedVersions}. */
    public boolean isShareable() {
        return write instanceof SharedChange
                || (write instanceof PutCommand put
                        && put.mode() instanceof WriteMode.Direct
                        && put.action() instanceof Action.Patch);
    }

    /** Whether one put can stand for both: they ask for the same quorum, and have nearly the same deadline. */
    public boolean canShareWith(PutRequest other) {
        return write.options().w() == other.write.options().w()
                && quorum() == other.quorum()
                && Math.abs(deadlineNanos - other.deadlineNanos) <= MAX_DEADLINE_DIFFERENCE_NANOS;
    }

    public Key key() {
        return write.key();
    }

    /** Whether the bucket is strong. The node that forwards the put may know that before this one. */
    public boolean isStrong() {
        return write instanceof PutCommand put && put.mode() instanceof Preconditions;
    }

    /** Whether this is a read of a strong key: see {@code StrongRead}. */
    public boolean isRead() {
        return write instanceof PutCommand put && put.action() instanceof Action.Read;
    }

    /** Whether nodes with full disks take part: this is a delete, or a step that reads and deletes may wait for. */
    public boolean freesSpace() {
        return write instanceof PutCommand put
                && switch (put.action()) {
                    case Action.Put(Content content) ->
                        content.tombstone() || key().bucket().equals(BackgroundDelete.JOBS_BUCKET);
                    case Action.ItemChange change -> ProposedItemWrite.deletes(change);
                    case Action.Read read -> true;
                    case Action.Release release -> true;
                    case Action.Trim trim -> true;
                    case Action.Patch patch -> false;
                    case Action.Lock lock -> false;
                    case Action.Restore restore -> false;
                };
    }

    /** Returns the view that says which nodes can store this write. */
    public ClusterView routing(ClusterView view) {
        return freesSpace() ? view.forDeletes() : view;
    }

    /** Returns the kind of quorum. A local one counts only this data centre, which is never enough for a strong key. */
    public Quorum quorum() {
        Quorum asked = write.options().quorum();
        return asked == Quorum.LOCAL && isStrong() ? Quorum.STRICT : asked;
    }

    /** Whether only owners count, and no fallbacks. */
    public boolean isStrict() {
        return write.options().strict();
    }

    public void answer(PutOutcome outcome, EventContext event) {
        replyTarget.answer(
                isOvertakenByDeletion(event.cluster())
                        ? new PutOutcome.Indeterminate(0, needed, "the table has just been deleted")
                        : outcome,
                event);
    }

    /**
     * Whether the outcome is that in a deleted table, and its receiver would take it for one in a live table. A command
     * that waits here while the news comes joins a round that the other owners admit. No transaction may commit with
     * such a lock, because its retry would get the remembered success, and never write to the new table.
     */
    private boolean isOvertakenByDeletion(ClusterState cluster) {
        return replyTarget instanceof ReplyTarget.Peer peer
                ? RetiredBuckets.isMissedBy(peer.node(), peer.id(), key().bucket(), cluster)
                : write instanceof PutCommand put
                        && put.action() instanceof Action.Lock
                        && RetiredBuckets.isRetired(key().bucket(), cluster);
    }

    /**
     * Answers that the put was refused. If this node knows an earlier attempt of the same put, the outcome is
     * indeterminate, because that attempt may still appear.
     */
    public void refuse(PutOutcome.Failed refusal, CoordinatorContext context, EventContext event) {
        boolean isKnown = !context.ownDisk().isBypassed(key(), event.cluster())
                && knowsEarlierAttempt(refusal.failure(), context.local(), event);
        answer(isKnown ? new PutOutcome.Indeterminate(1, needed, refusal.detail()) : refusal, event);
    }

    private boolean knowsEarlierAttempt(Failure failure, LocalReplica local, EventContext event) {
        // An overloaded node must refuse without a read. All other refusals were the same at the first attempt.
        boolean isCausedByNodes = failure == Failure.UNAVAILABLE || failure == Failure.STORAGE_FULL;
        if (!isCausedByNodes || !(write instanceof PutCommand put)) {
            return false;
        }
        ReadResult held = local.read(partition, key(), event.cluster());
        Bytes idempotencyKey = put.action().idempotencyKey();
        return held != null
                && (held.state().find(idempotencyKey) != null
                        || held.state().replaced().find(idempotencyKey) != null
                        || DocumentState.remembers(held.state(), put.action()));
    }
}
