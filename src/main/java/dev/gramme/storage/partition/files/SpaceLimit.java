package dev.gramme.storage.partition.files;

import dev.gramme.storage.file.StoreRewrite;

/**
 * The threshold from which a partition's file is rewritten with only its live data, to free the space of overwritten
 * and deleted data. Both conditions must hold.
 *
 * @param times the file must be more than this many times as large as its live data
 * @param minFreedBytes the least that the rewrite must free. While clients write, small files would otherwise be
 *     rewritten all the time
 */
public record SpaceLimit(double times, long minFreedBytes) {
    /** For a file after deletes, whose space later writes are unlikely to reuse. */
    public static final SpaceLimit TIGHT = new SpaceLimit(/* times= */ 1.25, /* minFreedBytes= */ 0);

    /** Returns the lower of each threshold. On a disk that runs short, rewrites that free little are worth it too. */
    public SpaceLimit orStricter(SpaceLimit other) {
        return new SpaceLimit(Math.min(times, other.times), Math.min(minFreedBytes, other.minFreedBytes));
    }

    boolean isExceeded(long fileBytes, long neededBytes) {
        return StoreRewrite.isWorthwhile(fileBytes, neededBytes, times) && fileBytes - neededBytes >= minFreedBytes;
    }
}
