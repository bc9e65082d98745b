package dev.gramme.rate;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that holds the tokens of one period, a second by default. Thread-safe, without a lock.
 *
 * <p>It keeps one number: the time at which the bucket is full again.
 */
public final class TokenBucket {
    private final long periodNanos;
    private final double nanosPerToken;
    private final AtomicLong fullNanos;

    /** @param perSecond at least 1 */
    public TokenBucket(long perSecond, long nowNanos) {
        this(perSecond, TimeUnit.SECONDS.toNanos(1), nowNanos);
    }

    /** @param perPeriod at least 1 */
    public TokenBucket(long perPeriod, long periodNanos, long nowNanos) {
        this.periodNanos = periodNanos;
        this.nanosPerToken = (double) periodNanos / perPeriod;
        this.fullNanos = new AtomicLong(nowNanos);
    }

    /** Returns how long it takes until there is a token; 0 if there is one now. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, fullNanos.get() + (long) nanosPerToken - nowNanos - periodNanos);
    }

    /** Takes a token if there is one. Concurrent callers may each get the last one, which delays later callers. */
    public boolean tryTake(long nowNanos) {
        if (waitNanos(nowNanos) > 0) {
            return false;
        }
        take(1, nowNanos);
        return true;
    }

    /**
     * Takes tokens, even if there are too few. The bucket then has a deficit, which delays later callers.
     *
     * @return how long it takes until the bucket has got them; 0 if it had them
     */
    public long take(long tokens, long nowNanos) {
        long costNanos = (long) (tokens * nanosPerToken);
        long full = fullNanos.updateAndGet(before -> Math.max(before - nowNanos, 0) + nowNanos + costNanos);
        return Math.max(0, full - nowNanos - periodNanos);
    }
}
