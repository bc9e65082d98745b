package dev.gramme.http;

import org.jspecify.annotations.Nullable;

/**
 * A budget of heap memory for HTTP requests. Thread-safe.
 *
 * <p>The pool keeps two sums: the bytes that requests in flight have reserved, and the bytes of answers that their
 * clients have not taken yet ({@link UnsentAnswer}).
 */
final class MemoryPool {
    private final long maxBytes;
    private long reservedBytes;
    private long unsentBytes;

    /** The one share that may exceed the limit. Otherwise all requests could fail halfway, and none would finish. */
    private BodyMemory.@Nullable Share overdrawn;

    MemoryPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /** The most that one request or answer counts, so that it leaves room for smaller ones. */
    long maxShareBytes() {
        return maxBytes / 4 * 3;
    }

    /**
     * Reserves the bytes, or returns false if there is no room.
     *
     * @param mayOverdraw whether the share may go beyond the limit, provided that no other share does
     */
    synchronized boolean reserve(BodyMemory.Share share, long sizeBytes, boolean mayOverdraw) {
        if (isFlooded()) {
            return false;
        }
        if (reservedBytes + sizeBytes > maxBytes && !share.equals(overdrawn)) {
            if (!mayOverdraw || overdrawn != null) {
                return false;
            }
            overdrawn = share;
        }
        reservedBytes += sizeBytes;
        return true;
    }

    /**
     * Reserves without a check. Only the node's one oversized request does this, because it is never refused once it
     * has been admitted.
     */
    synchronized void force(long sizeBytes) {
        reservedBytes += sizeBytes;
    }

    synchronized void giveBack(long sizeBytes) {
        reservedBytes -= sizeBytes;
    }

    /** Lets another share exceed the limit, if this one did. */
    synchronized void ended(BodyMemory.Share share) {
        if (share.equals(overdrawn)) {
            overdrawn = null;
        }
    }

    /** Counts an answer that waits for its client, even beyond the limit. A negative size ends that. */
    synchronized void addUnsent(long sizeBytes) {
        unsentBytes += sizeBytes;
    }

    /** Whether so many answers wait for their clients that no further large one should join them. */
    synchronized boolean isFlooded() {
        return unsentBytes > maxBytes;
    }

    /** Whether so many answers wait that the connections of clients that have stopped reading should be closed. */
    synchronized boolean isCrowded() {
        return unsentBytes > maxBytes / 2;
    }
}
