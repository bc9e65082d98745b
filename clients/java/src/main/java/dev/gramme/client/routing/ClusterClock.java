package dev.gramme.client.routing;

/**
 * The latest of the nodes' clocks, as their responses have shown them in the last seconds. It lags by the time that a
 * response travels, and never depends on this machine's time of day. Thread-safe.
 */
final class ClusterClock {
    private static final long PERIOD_NANOS = 2_000_000_000L;
    /** Clocks drift apart by a few milliseconds in this time. */
    private static final long VALID_NANOS = 60_000_000_000L;

    private static final long MILLI = 1_000_000;
    private static final long NONE = Long.MIN_VALUE;

    /** The highest difference from the monotonic clock, in this period and in the one before. */
    private long offsetNanos = NONE;

    private long earlierOffsetNanos = NONE;
    private long periodNanos;

    synchronized void heard(long millis, long nowNanos) {
        if (offsetNanos == NONE || nowNanos - periodNanos > PERIOD_NANOS) {
            earlierOffsetNanos = nowNanos - periodNanos > VALID_NANOS ? NONE : offsetNanos;
            offsetNanos = NONE;
            periodNanos = nowNanos;
        }
        offsetNanos = Math.max(offsetNanos, millis * MILLI - nowNanos);
    }

    /** Returns milliseconds since the epoch; 0 if no node has told the time lately. */
    synchronized long millis(long nowNanos) {
        return offsetNanos == NONE || nowNanos - periodNanos > VALID_NANOS
                ? 0
                : (nowNanos + Math.max(offsetNanos, earlierOffsetNanos)) / MILLI;
    }
}
