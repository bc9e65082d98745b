package dev.gramme.protocol.message;

/**
 * The answer of a replica to a request. The order of the constants is part of the wire format, and clients see their
 * names.
 */
public enum ReplicaStatus {
    /** Done. A write is as durable as configured. */
    OK,
    /** Nothing was done, but the request may succeed later: a queue is full, or one of the aliases below applies. */
    OVERLOADED,
    /** The disk is full, and nothing was written. */
    STORAGE_FULL,
    /** The file of this partition can't be read or written. */
    STORAGE_BROKEN,
    /** The node does not own the partition, as far as it knows. It wrote nothing, and has nothing to read. */
    NOT_OWNER,
    /**
     * The node may have lost part of the partition, for example with a disk. The answer is true but may lack something,
     * so it does not count towards a quorum.
     */
    INCOMPLETE,
    /**
     * The request began before a purge of tombstones that the node has carried out or agreed to, so it could bring a
     * deleted value back. Nothing was written.
     */
    OUTDATED,
    /** The node is configured never to purge tombstones. */
    NOT_COLLECTING,
    /** Like {@link #INCOMPLETE}, but the loss is certain, so a key that the answer lacks may well have existed. */
    DAMAGED;

    /** An owner can't apply the delta of a {@link Message.ReplicaPut}, and needs the whole state. */
    public static final ReplicaStatus LACKS_BASE = INCOMPLETE;

    // These share the number of OVERLOADED on the wire. The kind of request tells which is meant.

    /** The witness of a repair has not read its whole partition yet. */
    public static final ReplicaStatus STILL_SCANNING = OVERLOADED;

    /** A listing must wait for the index of key names. */
    public static final ReplicaStatus BUILDING_INDEX = OVERLOADED;

    /** An exchange must wait for the Merkle tree. */
    public static final ReplicaStatus BUILDING_TREE = OVERLOADED;

    /** An owner does not confirm that the keys of a {@link Message.AbsenceRequest} are absent. */
    public static final ReplicaStatus MAY_HAVE_KEYS = OVERLOADED;

    /** The sender of a plain get or put has not heard that the bucket is strong. */
    public static final ReplicaStatus BUCKET_IS_STRONG = OVERLOADED;

    /**
     * In an {@link IntactReply}: the partition was intact until its directory was copied. Version 0.6 treats it like
     * {@link #INCOMPLETE}.
     */
    public static final ReplicaStatus ONLY_COPIED = OVERLOADED;
}
