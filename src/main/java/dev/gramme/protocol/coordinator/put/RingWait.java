package dev.gramme.protocol.coordinator.put;

import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;

/**
 * Times the retries of a strong command that finds no proposer at the end of a ring change. Members end a change one
 * after the other, and each proposes only for the partitions of its own settled ring. So for a moment the old owners
 * may have stopped, while the new ones have not begun or the forwarding node does not ask them yet.
 */
final class RingWait {
    private static final int FIRST_PAUSE_MILLIS = 5;
    private static final int MAX_PAUSE_MILLIS = 100;

    private final Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
    private final long endNanos;

    /** The wait leaves half of the remaining time, so that the last attempt is answered before the deadline. */
    RingWait(long deadlineNanos, EventContext event, CoordinatorContext context) {
        int millis = context.limits().replicaTimeoutMillis()
                + event.cluster().sites().roundTripMillis();
        this.endNanos = Math.min(event.nanosIn(millis), event.nanos() + (deadlineNanos - event.nanos()) / 2);
    }

    boolean isOver(EventContext event) {
        return event.nanos() >= endNanos;
    }

    long nextRetryNanos(EventContext event) {
        return Math.min(endNanos, event.nanosIn(backoff.nextMillis()));
    }
}
