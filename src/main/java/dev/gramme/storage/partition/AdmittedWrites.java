package dev.gramme.storage.partition;

/** Which writes the storage takes at the moment. */
public enum AdmittedWrites {
    ALL,
    /** The log's queue is nearly full, and keeps the rest of its room for small values. */
    SMALL_VALUES,
    /** The disk is full, but its reserve has room for deletes, which are the only way to free space. */
    DELETES,
    /** Not even a tombstone has room: the log, its queue or the memtables are full, or the reserve is gone. */
    NONE
}
