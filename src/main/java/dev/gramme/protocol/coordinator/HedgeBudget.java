package dev.gramme.protocol.coordinator;

/**
 * Lets one get in ten ask one more replica because the others are slow (Dean and Barroso 2013, "The Tail at Scale").
 * That hides the one slow replica. When all are slow because they have too much to do, more messages would make them
 * slower still.
 */
public final class HedgeBudget {
    private static final double SHARE = 0.1;
    /** Unused hedges that are kept, for the moment in which a replica stops answering. */
    static final int MOST_KEPT = 50;

    private double left = MOST_KEPT;

    /** A get begins. */
    public void earn() {
        left = Math.min(MOST_KEPT, left + SHARE);
    }

    /** Takes one hedge, if there is one. */
    public boolean take() {
        if (left < 1) {
            return false;
        }
        left--;
        return true;
    }
}
