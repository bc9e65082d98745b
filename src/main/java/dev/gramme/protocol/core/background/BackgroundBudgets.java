package dev.gramme.protocol.core.background;

/**
 * Hands out the budgets that throttle a node's background work while clients need the resources. One controller stands
 * behind all of them, so they share one limit.
 */
public interface BackgroundBudgets {
    /** A new budget, for one data loop or thread that does such work, and for use on that thread only. */
    BackgroundBudget of(BackgroundWork work);

    /**
     * Charges bytes that this work has read from files, which may far exceed the size of the states in them. Any
     * thread may call this. So that nothing is paid twice, they are deducted from the bytes that the work then reports
     * as {@linkplain BackgroundBudget#used used}.
     */
    default void chargeRead(BackgroundWork work, long bytes, long nowNanos) {}
}
