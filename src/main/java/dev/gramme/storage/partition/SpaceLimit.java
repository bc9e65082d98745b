package dev.gramme.storage.partition;

import dev.gramme.storage.record.StoreCopy;

/**
 * Says when a file is copied to give space back.
 *
 * @param times it must be so many times as large as its live data
 * @param minFreedBytes and the copy must free so much
 */
public record SpaceLimit(double times, long minFreedBytes) {
    /** For a disk that is nearly full, and after deletes, whose space no overwrites will use again. */
    public static final SpaceLimit TIGHT = new SpaceLimit(1.25, 0);

    boolean isExceeded(long fileBytes, long neededBytes) {
        return StoreCopy.isWorthwhile(fileBytes, neededBytes, times) && fileBytes - neededBytes >= minFreedBytes;
    }
}
