package dev.gramme.protocol.coordinator;

import dev.gramme.protocol.core.EventContext;

/**
 * How long the puts of one loop have lately waited for replies. Under overload they wait longer before they replace a
 * replica, because hints and second coordinators would only add to the load.
 */
public final class Congestion {
    /** The moving average covers about so many puts. */
    private static final int AVERAGED = 128;

    /** Without a put for this long, the queues have drained. */
    private static final long QUIET_NANOS = 1_000 * EventContext.NANOS_PER_MILLI;

    /** The slowest healthy replica seldom takes longer than this multiple of the average. */
    private static final int SPREAD = 6;

    private long averageNanos;
    private long measuredNanos;

    /** Notes how long a put has waited for a reply, without the distance between sites. */
    public void measured(long waitedNanos, long nowNanos) {
        long before = averageAt(nowNanos);
        averageNanos = before + (Math.max(0, waitedNanos) - before) / AVERAGED;
        measuredNanos = nowNanos;
    }

    /** Returns how long a healthy replica may take under the present load. */
    public long patienceMillis(long nowNanos) {
        return SPREAD * averageAt(nowNanos) / EventContext.NANOS_PER_MILLI;
    }

    private long averageAt(long nowNanos) {
        return nowNanos - measuredNanos > QUIET_NANOS ? 0 : averageNanos;
    }
}
