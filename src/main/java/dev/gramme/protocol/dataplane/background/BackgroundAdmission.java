package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundBudgets;

/**
 * Throttles background work, such as repair and backups, so that it does not slow clients down (Dynamo, section 6.5).
 * All data planes of a node share one instance. They report latencies with {@link #observe}, and ask the budgets from
 * the inherited {@code of} before each piece of background work.
 */
public interface BackgroundAdmission extends BackgroundBudgets {
    /**
     * Reports one sample, such as the time that a client's read took.
     *
     * @param value nanoseconds, or a count for {@link LatencySignal#QUEUED_EVENTS}
     */
    void observe(LatencySignal what, long value, long nowNanos);
}
