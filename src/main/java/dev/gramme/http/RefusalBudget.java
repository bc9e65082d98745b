package dev.gramme.http;

import java.util.concurrent.TimeUnit;

/**
 * Bounds how many lines about refused requests one client adds to the audit log, or all strangers together. Otherwise
 * they could push out of its files what others did. Thread-safe.
 */
final class RefusalBudget {
    /** After so many at once, there is one about each nine seconds. */
    static final int LINES_PER_DAY = 10_000;

    private final TokenBucket lines;
    private long leftOut;

    RefusalBudget(long nowNanos) {
        lines = new TokenBucket(LINES_PER_DAY, TimeUnit.DAYS.toNanos(1), nowNanos);
    }

    /**
     * Takes a line for a refused request.
     *
     * @return how many requests had none since the last line; -1 if this one gets none either
     */
    synchronized long take(long nowNanos) {
        if (lines.waitNanos(nowNanos) > 0) {
            leftOut++;
            return -1;
        }
        lines.take(1, nowNanos);
        long before = leftOut;
        leftOut = 0;
        return before;
    }
}
