package dev.gramme.storage.partition;

/** Which writes the storage takes at the moment. */
public enum AdmittedWrites {
    ALL,
    /** The disk is full, but its reserve has room for deletes, which are the only way to free space. */
    DELETES,
    NONE
}
