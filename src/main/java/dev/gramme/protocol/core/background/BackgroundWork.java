package dev.gramme.protocol.core.background;

/**
 * The kinds of work that a node does besides serving clients. Such work is throttled by a {@link BackgroundBudget}. The
 * kind only names it in the metrics and is no priority: all tasks with work to do take turns.
 */
public enum BackgroundWork {
    /** Reads pages of partitions for their new owners. */
    RANGES_GIVEN,
    /** Fetches and writes pages of partitions that this node is to own. */
    RANGES_TAKEN,
    /** Builds Merkle trees, compares them with other owners', and repairs what differs, for either side. */
    EXCHANGES,
    /** Purges old tombstones. */
    PURGES,
    /** Searches for expired values and items, and frees the bytes of the values. */
    EXPIRY,
    /** Delivers hints to their owners. */
    HINTS,
    /** Reads everything on the disk to find damage. */
    SCRUB,
    /** Writes states from memory into the partitions' files, and compacts the hint file. */
    CHECKPOINTS,
    /** Merges SSTables within a partition's file. */
    MERGES,
    /** Rewrites a partition's file as a new one, to merge all its SSTables or to free space. */
    COPIES,
    /** Reads pages for a backup. */
    BACKUP,
    /** Lists keys for background deletes, and deletes them. */
    DELETES,
    /** Builds secondary indexes, compares them with the values, and removes those that were dropped. */
    INDEXES
}
