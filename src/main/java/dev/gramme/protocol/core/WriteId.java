package dev.gramme.protocol.core;

/**
 * Identifies one write to this node's commit log.
 *
 * <p>A write is visible at once and durable later. {@link Effects#persist} starts it and returns its id. Callers
 * that report the data as stored must first {@linkplain Effects#await await} that id.
 *
 * <p>Each data plane numbers its own writes in ascending order. An id means nothing to another plane or after a
 * restart, so it is never stored or sent.
 */
public record WriteId(long value) {

    /** Returns the one of two writes that was started later. */
    public static WriteId max(WriteId a, WriteId b) {
        return a.value < b.value ? b : a;
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
