package dev.gramme.client;

/**
 * Dates the attempts of a write that may be hedged, so that a copy which arrives late does no harm. The caller supplies
 * the time, so that the simulator can run this class. Applications do not need it.
 */
public final class WriteDates {
    private static final long MILLI = 1_000_000;
    private static final long MAX_WINDOW_MILLIS = 5_000;

    private final long clusterMillis;
    private final long beganNanos;
    private final long delayMillis;
    /** The time that the last attempt had to reach its coordinator; 0 before the first. */
    private long windowMillis;

    /**
     * @param clusterMillis the cluster's time at {@code nowNanos}
     * @param delayNanos for how long the first attempt stays the only one; at least 2 ms
     */
    public WriteDates(long clusterMillis, long delayNanos, long nowNanos) {
        this.clusterMillis = clusterMillis;
        this.beganNanos = nowNanos;
        this.delayMillis = delayNanos / MILLI;
    }

    /** Returns how long a second attempt must still wait. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, beganNanos + delayMillis * MILLI - nowNanos);
    }

    /** Returns the header {@code Gramme-Attempt} for the next attempt. Each gets more time than the one before. */
    public String next(long nowNanos) {
        long elapsedMillis = windowMillis == 0 ? 0 : (nowNanos - beganNanos) / MILLI;
        windowMillis = windowMillis == 0 ? delayMillis : Math.min(4 * windowMillis, MAX_WINDOW_MILLIS);
        // The write must be later than those that were acknowledged in the current millisecond.
        long firstMillis = clusterMillis + 1;
        return firstMillis + " " + (clusterMillis + delayMillis) + " " + (clusterMillis + elapsedMillis + windowMillis);
    }
}
