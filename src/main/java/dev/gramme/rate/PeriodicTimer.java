package dev.gramme.rate;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/**
 * A periodic Vert.x timer that skips the ticks it has missed. After a pause of the process, Vert.x fires them all at
 * once, just when the node has most to catch up on.
 */
public final class PeriodicTimer implements Handler<Long> {
    private final long minGapNanos;
    private final Runnable task;
    private long earliestNanos = System.nanoTime();

    private PeriodicTimer(long periodMillis, Runnable task) {
        this.minGapNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis) / 2;
        this.task = task;
    }

    /** Runs the task after each period, and returns the id for {@link Vertx#cancelTimer}. */
    public static long start(Vertx vertx, long periodMillis, Runnable task) {
        return vertx.setPeriodic(periodMillis, new PeriodicTimer(periodMillis, task));
    }

    /** Like {@link #start}, but the first run is due at once. */
    public static long startNow(Vertx vertx, long periodMillis, Runnable task) {
        return vertx.setPeriodic(1, periodMillis, new PeriodicTimer(periodMillis, task));
    }

    @Override
    public void handle(Long timer) {
        long nowNanos = System.nanoTime();
        if (nowNanos - earliestNanos >= 0) {
            earliestNanos = nowNanos + minGapNanos;
            task.run();
        }
    }
}
