package dev.gramme.storage.sstable;

/**
 * The figures by which a partition's file is chosen for a merge or a rewrite.
 *
 * @param neededBytes the estimated size of a rewrite
 * @param valueBytes the part of that which large values take
 * @param sstables how many the file has
 * @param dueSstables how many SSTables the next merge takes; 0 if none is due
 * @param dueDepth how many of those SSTables cover the same token, on average
 * @param dueBytes the size of those SSTables
 * @param isOld whether the file still has the B-tree of an earlier release
 */
public record FileShape(
        long neededBytes, long valueBytes, int sstables, int dueSstables, int dueDepth, long dueBytes, boolean isOld) {
    public static final FileShape UNKNOWN = new FileShape(0, 0, 0, 0, 0, 0, false);
}
