package dev.gramme.storage.sstable;

/**
 * Adjacent SSTables of similar size that are due for a merge: see {@link MergePolicy}.
 *
 * @param sstables 0 if no tier is full
 * @param depth how many of them cover the same token, on average, and so slow down the same reads. Writers are
 *     throttled by this, and not by their number, because SSTables that don't overlap cost a read nothing
 */
public record Tier(int sstables, int depth, long bytes) {}
