package dev.gramme.rate;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Logs warnings at a limited rate, so that a hostile or broken peer can't fill the log, and counts the suppressed ones.
 */
public final class RateLimitedLog {
    public static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    public static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Logger log;
    private final LongSupplier nanos;
    private final long intervalNanos;
    private long nextNanos;
    private long suppressed;

    public RateLimitedLog(Logger log, LongSupplier nanos) {
        this(log, nanos, SECOND_NANOS);
    }

    public RateLimitedLog(Logger log, LongSupplier nanos, long intervalNanos) {
        this.log = log;
        this.nanos = nanos;
        this.intervalNanos = intervalNanos;
        this.nextNanos = nanos.getAsLong();
    }

    /** @return whether the line was written */
    public synchronized boolean warn(String line) {
        long now = nanos.getAsLong();
        if (now - nextNanos < 0) {
            suppressed++;
            return false;
        }
        log.warn(suppressed == 0 ? line : line + " (and " + suppressed + " similar lines suppressed)");
        nextNanos = now + intervalNanos;
        suppressed = 0;
        return true;
    }
}
