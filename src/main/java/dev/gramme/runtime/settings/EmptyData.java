package dev.gramme.runtime.settings;

/** What a node does if it finds no data directory. An empty mount point looks just like a replaced disk. */
public enum EmptyData {
    ACCEPT,
    REFUSE
}
