package dev.gramme.protocol.node.background;

import dev.gramme.protocol.core.BackgroundBudgets;

/**
 * The controller of background work as the data planes see it. All planes of a node share one and report to it what
 * their clients see.
 */
public interface BackgroundAdmission extends BackgroundBudgets {
    /** @param value in the unit of {@code what} */
    void observe(LatencySignal what, long value, long nowNanos);
}
