package dev.gramme.protocol.core.reads;

/** A kind of disk read. Each kind has its own threads, so none delays another, and few large reads run at once. */
public enum ReadLane {
    /** The state of one key, if it is small. */
    SMALL,
    /** A page of one key's records, if their states are small. */
    RECORDS,
    /** A large state, or any other page of a listing. */
    LARGE,
    /** A page for background work. */
    BACKGROUND,
    /** A step in copying a whole partition from or to another node. It may also write. */
    BULK
}
