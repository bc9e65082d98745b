package dev.gramme.protocol.membership;

/** Detects that this process did not run for a while, so that it does not blame other members for that time. */
final class PauseDetector {
    /** If an event comes this long after a tick was due, the process was paused. */
    private static final long LATE_NANOS = 125_000_000L;

    private long lastNanos;

    PauseDetector(long nowNanos) {
        lastNanos = nowNanos;
    }

    /**
     * Returns the time since the last event, if a tick is overdue by more than {@link #LATE_NANOS}; else 0. Call this
     * once in each event.
     *
     * @param dueNanos when the next tick was due
     */
    long gapNanos(long dueNanos, long nowNanos) {
        long gap = nowNanos - lastNanos;
        lastNanos = nowNanos;
        return Math.min(gap, nowNanos - dueNanos) > LATE_NANOS ? gap : 0;
    }
}
