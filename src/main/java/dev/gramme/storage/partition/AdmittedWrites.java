package dev.gramme.storage.partition;

/** Which writes the storage takes at the moment. */
public enum AdmittedWrites {
    ALL,
    /** The disk is full, but its reserve has room for deletes, which are the only way to free space. */
    DELETES,
    /** Not even a tombstone has room: the log is broken or jammed, the memtables are full, or the reserve is gone. */
    NONE
}
