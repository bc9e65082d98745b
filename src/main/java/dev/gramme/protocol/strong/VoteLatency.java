package dev.gramme.protocol.strong;

import dev.gramme.protocol.core.EventContext;

/**
 * Measures how long one data loop's votes take to be fsynced. A proposer derives its waits from that. If its disk is
 * merely slow, it asks the sender of the write to keep waiting, because turning to another owner would only add work.
 * If the disk has stalled, it stays silent, so that another owner takes over.
 */
final class VoteLatency {
    /** Caps a measurement, so that one stall does not lengthen the later waits by as much. */
    private static final long MAX_NANOS = 2_000 * EventContext.NANOS_PER_MILLI;

    private long previousNanos;
    private long lastNanos;
    private long endedNanos = Long.MIN_VALUE;

    /**
     * Notes that a vote is durable. Returns how long it took, up to a limit. The round expects the other owners' disks
     * to need about as long.
     */
    long ended(long beganNanos, long nowNanos) {
        previousNanos = lastNanos;
        lastNanos = Math.min(nowNanos - beganNanos, MAX_NANOS);
        endedNanos = nowNanos;
        return lastNanos;
    }

    /**
     * Whether votes still become durable at their recent pace. The disk counts as stalled if none has for twice as long
     * as the last one took. An idle disk looks the same, so a proposer that asks this stays silent when in doubt.
     */
    boolean isAdvancing(long nowNanos) {
        return nowNanos < endedNanos + 2 * lastNanos;
    }

    /** The shorter of the last two latencies, so that a single stall does not count; 0 if they are long past. */
    long recentNanos(long nowNanos) {
        return isAdvancing(nowNanos) ? Math.min(lastNanos, previousNanos) : 0;
    }
}
