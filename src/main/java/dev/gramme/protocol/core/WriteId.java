package dev.gramme.protocol.core;

/**
 * Identifies one write to this node's commit log.
 *
 * <p>A write is visible at once and durable later. {@link Effects#persist} starts it and returns its id. Callers
 * that report the data as stored must first {@linkplain Effects#await await} that id, to learn that the write is
 * durable or never will be.
 *
 * <p>Each data plane numbers its own writes in ascending order. An id means nothing to another plane or after a
 * restart, so it is never stored or sent.
 */
public record WriteId(long value) {
    /**
     * Whether this write was started before {@code other}. Writes do not always end in that order: a full queue fails
     * one at once, while an earlier one of the same key is still on its way. The replica must not take the earlier
     * one's success for a repair of that failure.
     */
    public boolean isBefore(WriteId other) {
        return value < other.value;
    }

    /** Returns the one of two writes that was started later. */
    public static WriteId max(WriteId a, WriteId b) {
        return a.isBefore(b) ? b : a;
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
