package dev.gramme.protocol.strong;

import dev.gramme.protocol.core.EventContext;

/**
 * Measures how long the votes of one loop take to become durable. That tells a slow disk or a busy node, where a rival
 * proposer would only add work, from a stalled one, which must be replaced.
 */
final class VoteLatency {
    private static final long MAX_NANOS = 2_000 * EventContext.NANOS_PER_MILLI;

    private long previousNanos;
    private long lastNanos;
    private long endedNanos = Long.MIN_VALUE;

    /** Notes that a vote is durable, and returns how long the votes of other owners may take beyond that. */
    long ended(long beganNanos, long nowNanos) {
        previousNanos = lastNanos;
        lastNanos = Math.min(nowNanos - beganNanos, MAX_NANOS);
        endedNanos = nowNanos;
        return lastNanos;
    }

    /** Whether votes still become durable at their recent pace. */
    boolean isAdvancing(long nowNanos) {
        return nowNanos < endedNanos + 2 * lastNanos;
    }

    /** The shorter of the last two latencies, so that a single stall does not count; 0 if they are long past. */
    long recentNanos(long nowNanos) {
        return isAdvancing(nowNanos) ? Math.min(lastNanos, previousNanos) : 0;
    }
}
