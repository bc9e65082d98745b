package dev.gramme.protocol.coordinator.put;

import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;

/** Times the pauses of a {@link ForwardedCommand} that waits for a coordinator to become ready. */
final class BoundedWait {
    private static final int FIRST_PAUSE_MILLIS = 5;
    private static final int MAX_PAUSE_MILLIS = 100;

    private final Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
    private final long endNanos;

    private BoundedWait(long maxNanos, EventContext event, CoordinatorContext context) {
        int millis = context.limits().replicaTimeoutMillis()
                + event.cluster().sites().roundTripMillis();
        this.endNanos = Math.min(event.nanosIn(millis), event.nanos() + maxNanos);
    }

    /**
     * For a strong command that finds no proposer at the end of a ring change. Members end a change one after the
     * other, and each proposes only for the partitions of its own settled ring. So for a moment the old owners may have
     * stopped, while the new ones have not begun or the forwarding node does not ask them yet. The wait leaves half of
     * the remaining time, so that the last attempt is answered before the deadline.
     */
    static BoundedWait forRing(long deadlineNanos, EventContext event, CoordinatorContext context) {
        return new BoundedWait((deadlineNanos - event.nanos()) / 2, event, context);
    }

    /**
     * For a change of a document at a node that has not heard the other owners' fences since its start. The wait takes
     * only an eighth of the remaining time: if those owners are dead, the put has yet to replace them by fallbacks.
     */
    static BoundedWait forFences(long deadlineNanos, EventContext event, CoordinatorContext context) {
        return new BoundedWait((deadlineNanos - event.nanos()) / 8, event, context);
    }

    boolean isOver(EventContext event) {
        return event.nanos() >= endNanos;
    }

    long nextRetryNanos(EventContext event) {
        return Math.min(endNanos, event.nanosIn(backoff.nextMillis()));
    }
}
