package dev.gramme.runtime.settings;

/** Whether a node starts without a data directory. An empty mount point looks just like a replaced disk. */
public enum EmptyData {
    ACCEPT,
    REFUSE
}
