package dev.gramme.client;

import java.time.Duration;

/** The exclusive hold of a key for a limited time. See {@link Bucket#lease}. Thread-safe. */
public final class Lease implements AutoCloseable {
    private final Requests requests;
    private final String path;
    private final String etag;
    private final Duration duration;
    private volatile long endNanos;

    /** The time counts from {@code askedNanos}, before the request, because the node has begun to count after that. */
    Lease(Requests requests, String path, String etag, Duration duration, long askedNanos) {
        this.requests = requests;
        this.path = path;
        this.etag = etag;
        this.duration = duration;
        this.endNanos = askedNanos + duration.toNanos();
    }

    /** Returns how long the lease still lasts. Stop your work earlier, by as much as the nodes' clocks may differ. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    /** Extends the lease to its full duration from now, and returns false if it was lost. */
    public synchronized boolean renew() {
        long askedNanos = System.nanoTime();
        boolean isHeld = send("PATCH", "If-Match", etag, "Gramme-Ttl", Long.toString(duration.toSeconds()));
        endNanos = askedNanos + (isHeld ? duration.toNanos() : 0);
        return isHeld;
    }

    /** Releases the lease, unless it was lost. */
    @Override
    public synchronized void close() {
        endNanos = System.nanoTime();
        send("DELETE", "If-Match", etag);
    }

    private boolean send(String method, String... headers) {
        try {
            return !requests.write(method, path, "", () -> true, headers).isAbsent();
        } catch (ConditionFailedException lost) {
            return false;
        }
    }
}
