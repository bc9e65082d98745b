package dev.gramme.protocol.link;

import dev.gramme.protocol.core.EventContext;

/**
 * How many unconfirmed bytes a connection may have. The window follows the measured queueing delay, like that of LEDBAT
 * (RFC 6817), so that an urgent message waits about a tenth of a second behind bulk data. Not thread-safe.
 */
public final class SendWindow {
    public static final int MIN_BYTES = 128 << 10;

    private static final long TARGET_DELAY_NANOS = 100 * EventContext.NANOS_PER_MILLI;

    /** The delay behind fewer bytes says more about the other node's pauses than about the link. */
    private static final int MIN_SAMPLE_BYTES = MIN_BYTES / 2;

    private final int maxBytes;
    private long shortestNanos = Long.MAX_VALUE;
    private int bytes;

    public SendWindow(int maxBytes) {
        this.maxBytes = maxBytes;
        this.bytes = Math.min(2 * MIN_BYTES, maxBytes);
    }

    /** Notes the round trip of a ping that was sent behind so many unconfirmed bytes. */
    public void measured(long bytesAhead, long roundTripNanos) {
        shortestNanos = Math.min(shortestNanos, roundTripNanos);
        if (bytesAhead >= MIN_SAMPLE_BYTES) {
            // The time beyond the shortest round trip was spent behind those bytes. Scale them to the target delay, and
            // move a quarter of the way there, growing by at most half.
            long fitting = bytesAhead * TARGET_DELAY_NANOS / Math.max(1, roundTripNanos - shortestNanos);
            long smoothed = (3L * bytes + Math.min(fitting, 3L * bytes)) / 4;
            bytes = Math.clamp(smoothed, Math.min(MIN_BYTES, maxBytes), maxBytes);
        }
    }

    public int bytes() {
        return bytes;
    }
}
