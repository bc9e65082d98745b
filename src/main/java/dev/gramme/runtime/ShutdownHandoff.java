package dev.gramme.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets a stopping node deliver its hints, or its outbox of pending updates for indexes and change streams, because
 * nobody can deliver them while the node is down. Other threads do the delivering. This class only waits while their
 * backlog shrinks, up to a deadline. The rest stays on the disk until the node is back.
 */
final class ShutdownHandoff {
    private static final long POLL_MILLIS = 20;
    /** If nothing was delivered for this long, the node stops waiting. */
    private static final long MAX_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final LongSupplier waiting;
    private final long deadlineNanos;

    /** @param waiting the number of entries that could be delivered */
    ShutdownHandoff(LongSupplier waiting, long deadlineNanos) {
        this.waiting = waiting;
        this.deadlineNanos = deadlineNanos;
    }

    void await() {
        long before = waiting.getAsLong();
        long progressNanos = System.nanoTime();
        while (before > 0
                && System.nanoTime() - deadlineNanos < 0
                && System.nanoTime() - progressNanos < MAX_STALL_NANOS) {
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            long left = waiting.getAsLong();
            if (left < before) {
                progressNanos = System.nanoTime();
            }
            before = left;
        }
    }
}
