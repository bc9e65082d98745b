package dev.gramme.storage.sstable;

/**
 * Adjacent SSTables of similar size that are due for a merge: see {@link MergePolicy}.
 *
 * @param sstables 0 if no tier is full
 * @param depth how many of them cover the same token, on average
 */
public record Tier(int sstables, int depth, long bytes) {}
