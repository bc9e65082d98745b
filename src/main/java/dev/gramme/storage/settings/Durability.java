package dev.gramme.storage.settings;

/** When the node acknowledges a write. */
public enum Durability {
    /** After the log was fsynced. The write survives a power failure. */
    SYNC,
    /**
     * After the operating system has it; the log is fsynced at an interval. The write survives {@code kill -9}, but
     * perhaps no power failure.
     */
    INTERVAL
}
