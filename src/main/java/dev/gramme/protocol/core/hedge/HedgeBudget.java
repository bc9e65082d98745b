package dev.gramme.protocol.core.hedge;

/** A token bucket that limits hedges to about one request in ten, so that they do not deepen an overload. */
final class HedgeBudget {
    private static final double SHARE = 0.1;

    /** The size of the bucket. It covers the burst of hedges when a node suddenly stops answering. */
    static final int MOST_KEPT = 50;

    /** The size of the bucket for the fallbacks of writes, which come later and so are fewer. */
    static final int MOST_KEPT_FOR_WRITES = 30;

    private final int size;
    private double left;

    HedgeBudget(int size) {
        this.size = size;
        this.left = size;
    }

    void earn() {
        left = Math.min(size, left + SHARE);
    }

    /** @param isEarly whether the request is only slightly late. Such hedges leave half of the bucket to the others */
    boolean take(boolean isEarly) {
        if (left - 1 < (isEarly ? size / 2 : 0)) {
            return false;
        }
        left--;
        return true;
    }
}
