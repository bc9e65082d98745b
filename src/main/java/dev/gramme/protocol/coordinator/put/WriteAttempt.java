package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import org.jspecify.annotations.Nullable;

/**
 * One replica that a put tries to store: {@link #node} is asked to store the version on behalf of {@link #owner}. If
 * the two are the same, this is the owner's own replica. Otherwise the node is a fallback, and keeps a hint for the
 * owner.
 *
 * <p>{@link WritePlan} creates the attempts, and counts them by {@link Places}. Most go from {@code PLANNED} through
 * {@code WAITING} to {@code STORED}.
 */
final class WriteAttempt {
    enum State {
        /** The plan has chosen the node, but nothing has been sent yet. */
        PLANNED,
        /** The request is in flight, and an answer is expected. */
        WAITING,
        /** The node has not answered in time. Its place is open, but a late answer still counts. */
        LATE,
        /** The node can't store the version yet. Its place is open, and the put asks it again. */
        NOT_YET,
        /** The node has acknowledged the version. */
        STORED,
        /**
         * The node is an old owner that has ended the change of the ring. Its place counts as filled without a replica.
         * A node that still reads from the old owners no longer counts its answers, and so must get R from the others,
         * which overlap with the write.
         */
        FORMER_OWNER,
        /** The node will not store the version, and is not asked again for this owner. */
        REFUSED
    }

    /** How long a put waits before it asks a node again. Each wait is twice as long as the one before. */
    private static final int FIRST_RETRY_MILLIS = 20;

    private static final int MAX_RETRY_MILLIS = 160;

    final NodeId node;
    final NodeId owner;
    final boolean isHint;
    State state = State.PLANNED;
    /** The id of the message, if the node is not the coordinator itself. */
    long id;
    /** The write to the commit log, if the node is the coordinator itself. */
    @Nullable
    WriteId writeId;
    /** When a node that is waited for becomes late, or when one that could not store the version is asked again. */
    long dueNanos = Operation.NEVER;

    /** When the version was last sent to the node. */
    long sentNanos;

    /** Whether that message had only a delta. */
    boolean isDelta;

    /** Null until the first retry, which few attempts need. */
    private @Nullable Backoff backoff;

    WriteAttempt(NodeId node, NodeId owner) {
        this.node = node;
        this.owner = owner;
        this.isHint = !node.equals(owner);
    }

    /** Whether the put relies on this attempt: it has succeeded, or is expected to. */
    boolean isReliedOn() {
        return state == State.PLANNED || state == State.WAITING || hasSucceeded();
    }

    boolean hasSucceeded() {
        return state == State.STORED || state == State.FORMER_OWNER;
    }

    boolean isInFlight() {
        return state == State.WAITING || state == State.LATE;
    }

    boolean isOver() {
        return hasSucceeded() || state == State.REFUSED;
    }

    /** Sets the time at which the node is asked again. */
    void scheduleRetry(EventContext event) {
        if (backoff == null) {
            backoff = new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
        }
        dueNanos = event.nanosIn(backoff.nextMillis());
    }
}
