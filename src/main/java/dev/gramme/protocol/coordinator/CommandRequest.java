package dev.gramme.protocol.coordinator;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.crdt.PlainDocument;
import dev.gramme.model.item.ProposedItemWrite;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.client.InternalClient;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to the node that coordinates it. There a plain put becomes a {@link PutRequest}, and any other
 * command goes to the {@link Proposer}.
 */
public record CommandRequest(ReplyTarget replyTarget, KeyCommand command, int partition, int needed, long deadlineNanos)
        implements CoordinatorRequest {

    public static CommandRequest of(ReplyTarget replyTarget, KeyCommand command, EventContext event) {
        BucketProperties bucket = event.cluster().bucket(command.key().bucket());
        int partition = event.cluster().partitionOf(command.key());
        // Preconditions mark a put as strong, also for a coordinator that has not heard of the bucket yet. That one
        // would otherwise write it as a plain put, and bypass Paxos.
        KeyCommand marked = bucket.policy() == ConflictPolicy.STRONG
                        && command instanceof PutCommand put
                        && !(put.mode() instanceof Preconditions)
                ? put.withMode(Preconditions.NONE)
                : command;
        int needed = PutRequest.neededFor(command.options(), bucket, partition, event);
        return new CommandRequest(
                replyTarget,
                marked,
                partition,
                needed,
                event.nanosIn(command.options().timeoutMillis()));
    }

    public CommandRequest with(KeyCommand other) {
        return new CommandRequest(replyTarget, other, partition, needed, deadlineNanos);
    }

    public CommandRequest with(ReplyTarget other) {
        return new CommandRequest(other, command, partition, needed, deadlineNanos);
    }

    /** Returns null if the key is strong. */
    public @Nullable PutRequest asPlainPut() {
        return command instanceof PutCommand put && !isStrong()
                ? new PutRequest(replyTarget, put, partition, needed, deadlineNanos)
                : null;
    }

    @Override
    public Key key() {
        return command.key();
    }

    @Override
    public RequestOptions options() {
        return command.options();
    }

    @Override
    public @Nullable Action action() {
        return command instanceof PutCommand put ? put.action() : null;
    }

    /** A get is a command only if its key is strong. For a put, {@link #of} has left the mark here or at the sender. */
    @Override
    public boolean isStrong() {
        return !(command instanceof PutCommand put) || put.mode() instanceof Preconditions;
    }

    @Override
    public boolean isRead() {
        return command instanceof GetCommand;
    }

    /** Returns the size of the value or change that the command carries. */
    public int valueBytes() {
        return command instanceof PutCommand put ? InternalClient.sizeBytes(put.action()) : 0;
    }

    /**
     * Whether this is a strong write that returns an item or a document, which only its proposer is sure to know. Such
     * a write is not hedged: a second proposer would recognise it as a duplicate, but the key may have had no room for
     * its result. A renewal of an expiry returns no document.
     */
    public boolean returnsResult() {
        if (!(command instanceof PutCommand put)) {
            return false;
        }
        return put.action() instanceof Action.Patch patch
                ? put.preconditions().returnsValue() && !PlainDocument.isRenewal(patch)
                : ProposedItemWrite.returnsItem(put.action());
    }
}
