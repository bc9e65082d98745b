package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request in progress, as a state machine: a put, a get, a page of a listing, or a step of a strong bucket's
 * protocol.
 *
 * <p>An operation never blocks. It sends messages that carry its {@link #id}, and {@code Coordinator} calls it back for
 * each reply, timeout and change of the cluster. Its life in the {@link OperationTable} is:
 *
 * <ol>
 *   <li>It is {@linkplain OperationTable#add added}, and takes its first step.
 *   <li>After every step, {@link OperationTable#stepped} sets its timer to {@link #wakeNanos}.
 *   <li>It {@linkplain #isAnswered answers} its client. It may go on after that, to repair replicas or store hints.
 *   <li>Once it {@linkplain #isFinished is finished}, it is removed and {@linkplain #release released}.
 * </ol>
 *
 * <p>All calls come from the data loop of the operation's partition.
 */
public abstract class Operation {
    public static final long NEVER = Long.MAX_VALUE;

    public final long id;
    public final int partition;
    /**
     * The partition's fence when the request began. No state that it reads or writes is older, and the next purge waits
     * until it has ended. A state that a forwarded command brings along has its own fence.
     */
    public final PurgeFence fence;

    /** For {@link OperationTable}: the earliest time at which {@link Deadlines} will wake this operation. */
    long armedNanos = NEVER;
    /** For {@link OperationTable}: whether this operation counts as unanswered. */
    boolean counted;
    /** For {@link OperationTable}: the epoch when the request began. */
    long epoch;
    /** For {@link OperationTable}: the ids that messages of this operation bear besides {@link #id}. */
    List<Long> furtherIds = List.of();

    /** An operation that begins now, with a new id and the current fence. */
    public Operation(Key key, int partition, EventContext event) {
        this(
                event.nextId(key.bucket()),
                partition,
                event.cluster().purgeFences().fence(partition));
    }

    public Operation(long id, int partition, PurgeFence fence) {
        this.id = id;
        this.partition = partition;
        this.fence = fence;
    }

    /**
     * Returns the only key that the next reply can make this node read or write; null if there may be others. The loop
     * uses this to predict whether handling the reply may have to wait for the disk.
     */
    public @Nullable Key onlyKey() {
        return null;
    }

    /** Takes a reply, which may be late, duplicated, or of a kind that this operation does not wait for. */
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {}

    /**
     * A large message to or from {@code node} is still on its way, so the node gets more time before it counts as
     * silent. The request's deadline stays.
     */
    public void progressed(NodeId node, EventContext event) {}

    /** Takes note that a message of this operation did not reach {@code to}. */
    public void undeliverable(NodeId to, EventContext event) {}

    /** Reacts to a new view of the cluster, for example by no longer waiting for nodes that are down. */
    public void viewChanged(EventContext event) {}

    /** Tells what the unanswered operation waits for, unless that is another operation. Changes nothing. */
    public void describeWait(Wait.Observer observer) {}

    /**
     * False if another node coordinates the request, and so chooses the owners. A ring change waits for the requests
     * that chose their owners by an earlier topology ({@link OperationTable#isCaughtUp}), but need not wait for a
     * merely forwarded one.
     */
    public boolean isCoordinatedHere() {
        return true;
    }

    /** Does what is due. May be called before {@link #wakeNanos}. */
    public abstract void wake(EventContext event);

    /** When {@link #wake} should be called next. */
    public abstract long wakeNanos();

    /** Whether the client has its answer. Most operations end with it. */
    public boolean isAnswered() {
        return isFinished();
    }

    /** Whether the operation waits for nothing any more. */
    public abstract boolean isFinished();

    /** Called once when the operation is removed. Tells {@link PeerLatency} of messages that are still unanswered. */
    public void release() {}
}
