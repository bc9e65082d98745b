package dev.gramme.storage.file;

import java.util.SortedMap;

/**
 * Says where the replay of the commit log begins for each data file. A checkpoint brings only some files up to date, so
 * each has its own first segment. Replaying earlier ones would need more memory than the node had used before.
 *
 * @param first the oldest segment that any file needs
 * @param later by file, the first segment that it needs, if that comes after {@code first}. Files are numbered by
 *     partition, and the hint file has the number Q
 */
public record NeededSegments(long first, SortedMap<Integer, Long> later) {
    /** The first segment that this file needs. */
    public long firstOf(int file) {
        return later.getOrDefault(file, first);
    }
}
