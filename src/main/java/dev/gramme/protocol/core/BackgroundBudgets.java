package dev.gramme.protocol.core;

/** Hands out the budgets for a node's background work. All come from one controller. */
public interface BackgroundBudgets {
    /** A new budget, for one loop or thread that does such work, and for use on that thread only. */
    BackgroundBudget of(BackgroundWork work);
}
