package dev.gramme.protocol.coordinator;

/**
 * Limits hedged reads to about one get in ten (Dean and Barroso 2013, "The Tail at Scale"). Hedging hides a single slow
 * replica. But when all replicas are slow because they are overloaded, more messages would make them slower still.
 *
 * <p>This is a token bucket: each get earns a tenth of a token, and each hedge takes a whole one.
 */
public final class HedgeBudget {
    private static final double SHARE = 0.1;
    /** The size of the bucket. It covers the burst of hedges when a replica suddenly stops answering. */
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
