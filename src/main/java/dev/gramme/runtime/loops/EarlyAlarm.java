package dev.gramme.runtime.loops;

import io.vertx.core.impl.ContextInternal;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the worker of a {@link SerialLoop} for a tick that has become due before the end of its sleep. Nearly every
 * request sets such a deadline, and ends long before it. Telling the worker would wake it twice for nothing, so a timer
 * of the current event loop holds the deadline until it is cancelled. Only the loop's owner may call this class.
 */
final class EarlyAlarm {
    /**
     * An event loop rounds its timers up to milliseconds, so the worker is woken this early, and waits for the rest.
     */
    private static final long LEAD_NANOS = 1_000_000;

    private final Runnable wake;
    private @Nullable Future<?> timer;
    private long timerNanos;

    /** @param wake makes the worker look at the due time again, which the caller has published already */
    EarlyAlarm(Runnable wake) {
        this.wake = wake;
    }

    void set(long dueNanos) {
        long nowNanos = System.nanoTime();
        long wakeNanos = dueNanos - LEAD_NANOS;
        // Keep a timer that is early enough, unless its time has come: it may then have woken the worker before this
        // deadline was published.
        if (timer != null && timerNanos - nowNanos > 0 && timerNanos - wakeNanos <= 0) {
            return;
        }
        cancel();
        ContextInternal context = ContextInternal.current();
        if (context == null || wakeNanos - nowNanos <= 0) {
            wake.run();
        } else {
            timerNanos = wakeNanos;
            timer = context.nettyEventLoop().schedule(wake, wakeNanos - nowNanos, TimeUnit.NANOSECONDS);
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
