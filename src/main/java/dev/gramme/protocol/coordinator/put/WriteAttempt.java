package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import org.jspecify.annotations.Nullable;

/** One node that a put has asked to store its version, as an owner or as a fallback for one. */
final class WriteAttempt {
    enum State {
        WAITING,
        /** The node did not answer in time. Another one replaces it, but a late answer still counts. */
        SILENT,
        /** The node can't store the version yet. Another one replaces it, and the put asks it again. */
        NOT_YET,
        STORED,
        REFUSED
    }

    /** How long a put waits before it asks such a node again. Each wait is twice as long as the one before. */
    private static final int FIRST_RETRY_MILLIS = 20;

    private static final int MAX_RETRY_MILLIS = 160;

    final PreferenceList.Entry target;
    final long timeoutNanos;
    State state = State.WAITING;
    /** Another node, or a hint here, takes the place of this one. */
    boolean replaced;
    /** The node was asked to keep a hint too, after it had stored the version: see {@link HintRequest}. */
    boolean keepsHintToo;

    private long retryGapNanos = FIRST_RETRY_MILLIS * EventContext.NANOS_PER_MILLI;
    private long retryNanos;

    WriteAttempt(PreferenceList.Entry target, long timeoutNanos) {
        this.target = target;
        this.timeoutNanos = timeoutNanos;
    }

    NodeId node() {
        return target.node();
    }

    /**
     * The owner for which the node must keep a hint; null if it stores the version for itself alone.
     *
     * @param leaving whether the coordinator leaves the ring. It then names the owner even to the owner itself: members
     *     that have ended the change accept nothing else from it
     */
    @Nullable
    NodeId hintFor(boolean leaving) {
        return leaving && target.hintFor() == null ? node() : target.hintFor();
    }

    /** Whether a message to the node is unanswered. */
    boolean isInFlight() {
        return state == State.WAITING || state == State.SILENT;
    }

    boolean isOver() {
        return state == State.STORED || state == State.REFUSED;
    }

    /** Whether the node may still store the version, as far as this node knows. */
    boolean isReachable(EventContext event) {
        return event.cluster().view().isReadable(node());
    }

    /** Plans to ask the node again. Returns false if that would be after {@code untilNanos}. */
    boolean retryLater(long nowNanos, long untilNanos) {
        if (nowNanos + retryGapNanos >= untilNanos) {
            return false;
        }
        state = State.NOT_YET;
        retryNanos = nowNanos + retryGapNanos;
        retryGapNanos = Math.min(2 * retryGapNanos, MAX_RETRY_MILLIS * EventContext.NANOS_PER_MILLI);
        return true;
    }

    /** When the put must act on this attempt. */
    long dueNanos() {
        return switch (state) {
            case WAITING -> timeoutNanos;
            case NOT_YET -> retryNanos;
            case SILENT, STORED, REFUSED -> Operation.NEVER;
        };
    }
}
