package dev.gramme.protocol.message;

import dev.gramme.model.version.Bytes;

/**
 * Asks an owner for the next piece of a <i>bulk copy</i>, in which a large partition is copied in the store's own
 * encoding and not key by key. The answer is a {@link BulkPiece}. Since format 15.
 *
 * @param ring the hash of the sender's settled ring
 * @param copy as in the previous piece; {@link #NEW_COPY} for the first one
 * @param position as in the previous piece; empty for the first one
 * @param heldBytes how much of the partition the sender has already
 */
public record BulkRequest(long id, int partition, long ring, long copy, Bytes position, int maxBytes, long heldBytes)
        implements Message.PartitionRequest {
    public static final long NEW_COPY = 0;

    /** Returns a request that is sure to be declined. The answer names the owner's last purge. */
    public static BulkRequest forFence(long id, int partition, long ring) {
        return new BulkRequest(id, partition, ring, NEW_COPY, Bytes.EMPTY, 0, Long.MAX_VALUE);
    }
}
