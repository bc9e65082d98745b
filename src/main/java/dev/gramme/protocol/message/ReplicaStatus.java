package dev.gramme.protocol.message;

/**
 * The answer of a replica to a request. The order of the constants is part of the wire format, and clients see their
 * names.
 */
public enum ReplicaStatus {
    /** Done. A write is as durable as configured. */
    OK,
    /** A queue is full, and nothing was done. */
    OVERLOADED,
    /** The disk is full, and nothing was written. */
    STORAGE_FULL,
    /** The file of this partition can't be read or written. */
    STORAGE_BROKEN,
    /** The node does not own the partition, as far as it knows. It wrote nothing, and has nothing to read. */
    NOT_OWNER,
    /**
     * The partition is {@linkplain dev.gramme.protocol.core.IncompletePartitions incomplete} on this node. The answer
     * is true but may lack something, so it does not count.
     */
    LACKING,
    /** The request is older than a purge, or than the fence that the node has promised. Nothing was written. */
    OUTDATED,
    /** The node takes part in no purge round. */
    NOT_COLLECTING
}
