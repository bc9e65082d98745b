package dev.gramme.protocol.core.hedge;

import dev.gramme.protocol.core.EventContext;

/**
 * How long some requests have taken lately. This is a moving geometric mean, because an arithmetic one would follow a
 * single sick node so far that the node no longer stood out.
 */
public final class UsualLatency {
    /** A healthy node seldom takes longer than this multiple of the mean. */
    public static final int HEDGE_DELAY_FACTOR = 6;

    /**
     * A sample is weighted by the time since the last, so that the mean covers about this time at any rate of requests,
     * within the two limits below. The lower one lets a burst of samples move the mean, and the upper one keeps a
     * single sample from deciding it.
     */
    private static final double WINDOW_NANOS = 500e6;

    private static final double MIN_WEIGHT = 1.0 / 64;
    private static final double MAX_WEIGHT = 1.0 / 4;
    /** A sample may be 0, or negative after the round trip to another site is deducted, and has no logarithm then. */
    private static final long MIN_SAMPLE_NANOS = 50_000;

    /** Without a sample for this long, the queues have drained. */
    private static final long QUIET_NANOS = 1_000 * EventContext.NANOS_PER_MILLI;

    private double meanLogarithm;
    private long hedgeDelayNanos;
    private long measuredNanos;

    public void measured(long waitedNanos, long nowNanos) {
        // A fast answer after a quiet second shows that the load has ended. The old mean would delay hedges for a while
        // yet, so this sample replaces it.
        boolean hasRecovered = isQuiet(nowNanos) && waitedNanos < meanNanos();
        double weight = hedgeDelayNanos == 0 || hasRecovered
                ? 1
                : Math.clamp((nowNanos - measuredNanos) / WINDOW_NANOS, MIN_WEIGHT, MAX_WEIGHT);
        meanLogarithm += weight * (StrictMath.log((double) Math.max(MIN_SAMPLE_NANOS, waitedNanos)) - meanLogarithm);
        hedgeDelayNanos = Math.round(HEDGE_DELAY_FACTOR * StrictMath.exp(meanLogarithm));
        measuredNanos = nowNanos;
    }

    /** Returns how long a healthy node may take; 0 before the first sample. */
    long hedgeDelayNanos() {
        return hedgeDelayNanos;
    }

    /** Returns how long a healthy node may take, or 0 if the load under which that was measured has ended. */
    public long underLoadMillis(long nowNanos) {
        return isQuiet(nowNanos) ? 0 : hedgeDelayNanos / EventContext.NANOS_PER_MILLI;
    }

    public long meanNanos() {
        return hedgeDelayNanos / HEDGE_DELAY_FACTOR;
    }

    private boolean isQuiet(long nowNanos) {
        return nowNanos - measuredNanos > QUIET_NANOS;
    }
}
