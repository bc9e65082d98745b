package dev.gramme.http;

import org.jspecify.annotations.Nullable;

/**
 * One of the three budgets of {@link BodyMemory}. It keeps two sums: the bytes that requests in flight have reserved,
 * and the bytes of answers that their clients have not taken yet ({@link UnsentAnswer}). Thread-safe.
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

    /** Reserves without a check, for the one oversized request. */
    synchronized void force(long sizeBytes) {
        reservedBytes += sizeBytes;
    }

    synchronized void giveBack(long sizeBytes) {
        reservedBytes -= sizeBytes;
    }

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

    /** Whether clients that have stopped reading must make room. */
    synchronized boolean isCrowded() {
        return unsentBytes > maxBytes / 2;
    }
}
