package dev.gramme.http;

import dev.gramme.rate.TokenBucket;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate at which refused requests add lines to the {@link AuditLog}. Otherwise a flood of them would rotate
 * the important lines out of the log's files. Each client has a budget, and all unauthenticated requests share one.
 * Thread-safe.
 */
final class RefusalBudget {
    /** Also the size of a burst. After one, a line is allowed about every nine seconds. */
    static final int LINES_PER_DAY = 10_000;

    private final TokenBucket lines;

    /** The refused requests that got no line since the last one that did. */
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
