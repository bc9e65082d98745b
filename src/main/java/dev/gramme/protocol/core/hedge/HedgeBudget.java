package dev.gramme.protocol.core.hedge;

/** A token bucket that limits hedges to about one request in ten, so that they do not deepen an overload. */
final class HedgeBudget {
    private static final double SHARE = 0.1;

    /** The size of the bucket. It covers the burst of hedges when a node suddenly stops answering. */
    static final int MOST_KEPT = 50;

    /** How far writes may overdraw the bucket. Nothing else is paid for until that debt is earned back. */
    static final int RESERVED_FOR_WRITES = 50;

    private double left = MOST_KEPT;

    void earn() {
        left = Math.min(MOST_KEPT, left + SHARE);
    }

    /** @param isEarly whether the request is only slightly late. Such hedges leave half of the bucket to the others */
    boolean take(boolean isEarly) {
        return takeAbove(isEarly ? MOST_KEPT / 2 : 0);
    }

    /** Pays for a write that would fail without another node. */
    boolean takeForWrite() {
        return takeAbove(-RESERVED_FOR_WRITES);
    }

    private boolean takeAbove(int floor) {
        if (left - 1 < floor) {
            return false;
        }
        left--;
        return true;
    }
}
