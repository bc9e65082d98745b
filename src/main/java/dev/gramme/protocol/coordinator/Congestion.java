package dev.gramme.protocol.coordinator;

import dev.gramme.protocol.core.EventContext;

/**
 * A moving average of how long puts have lately waited for a replica's reply. Under overload, every replica is slow. If
 * puts still gave up on a replica after the usual timeout, the hints and second coordinators that follow would only add
 * to the load. So their timeouts grow with this average ({@link #patienceMillis}).
 *
 * <p>{@link PeerLatency} keeps one average for each peer, and one for all puts of a data loop.
 */
public final class Congestion {
    /** The moving average covers about so many puts. */
    private static final int AVERAGED_PUTS = 128;

    /** Without a put for this long, the queues have drained. */
    private static final long QUIET_NANOS = 1_000 * EventContext.NANOS_PER_MILLI;

    /** The slowest healthy replica seldom takes longer than this multiple of the average. */
    private static final int PATIENCE_FACTOR = 6;

    private long averageNanos;
    private long measuredNanos;

    /** Notes how long a put has waited for a reply, without the round trip to another data centre. */
    public void measured(long waitedNanos, long nowNanos) {
        long before = averageAt(nowNanos);
        averageNanos = before + (Math.max(0, waitedNanos) - before) / AVERAGED_PUTS;
        measuredNanos = nowNanos;
    }

    /** Returns how long a healthy replica may take under the present load. */
    public long patienceMillis(long nowNanos) {
        return PATIENCE_FACTOR * averageAt(nowNanos) / EventContext.NANOS_PER_MILLI;
    }

    private long averageAt(long nowNanos) {
        return nowNanos - measuredNanos > QUIET_NANOS ? 0 : averageNanos;
    }
}
