package dev.gramme.protocol.core.hedge;

/** A token bucket that limits hedges to about one request in ten, so that they do not deepen an overload. */
final class HedgeBudget {
    private static final double SHARE = 0.1;

    /** The size of the bucket. It covers the burst of hedges when a node suddenly stops answering. */
    static final int MOST_KEPT = 50;

    private double left = MOST_KEPT;

    void earn() {
        left = Math.min(MOST_KEPT, left + SHARE);
    }

    /**
     * @param isEarly whether the request is only slightly late. Such hedges leave half of the bucket untouched, so that
     *     ordinary jitter can't use up what the requests to a dead node need
     */
    boolean take(boolean isEarly) {
        if (left - 1 < (isEarly ? MOST_KEPT / 2 : 0)) {
            return false;
        }
        left--;
        return true;
    }
}
