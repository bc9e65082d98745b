package dev.gramme.transport;

import dev.gramme.rate.RateLimitedLog;
import io.vertx.core.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Logs why this node refuses connections: each reason once a minute for each host, because a refused node tries again
 * several times a second. Thread-safe.
 */
final class RefusalLog {
    /** The other side can make up reasons, for example by the name in its certificate. */
    private static final int MAX_REMEMBERED = 100;

    private final RateLimitedLog log;
    private final LongSupplier nanos;
    private final Map<String, Long> writtenNanos = new HashMap<>();

    RefusalLog(Logger log, LongSupplier nanos) {
        this.log = new RateLimitedLog(log, nanos);
        this.nanos = nanos;
    }

    /**
     * @param what this node did with a connection
     * @return whether the line was written
     */
    synchronized boolean warn(String what, @Nullable SocketAddress from, String why) {
        String reason = (from == null ? "" : from.host()) + why;
        Long before = writtenNanos.get(reason);
        if (before != null && nanos.getAsLong() - before < RateLimitedLog.MINUTE_NANOS
                || !log.warn(what + " from " + from + ": " + why)) {
            return false;
        }
        if (writtenNanos.size() >= MAX_REMEMBERED) {
            writtenNanos.clear();
        }
        writtenNanos.put(reason, nanos.getAsLong());
        return true;
    }
}
