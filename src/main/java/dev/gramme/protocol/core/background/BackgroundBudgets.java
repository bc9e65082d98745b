package dev.gramme.protocol.core.background;

/**
 * Hands out the budgets that throttle a node's background work while clients need the resources. One controller stands
 * behind all of them, so they share one limit.
 */
public interface BackgroundBudgets {
    /** A new budget, for one data loop or thread that does such work, and for use on that thread only. */
    BackgroundBudget of(BackgroundWork work);

    /**
     * Charges bytes that this work has read from files, which may be many more than it knows of. Any thread may call
     * this. The slices that the work then reports as {@linkplain BackgroundBudget#used used} cost only their excess.
     */
    default void chargeRead(BackgroundWork work, long bytes, long nowNanos) {}
}
