package dev.gramme.storage.scrub;

import java.util.List;

/**
 * The result of one step of the scrub, the background search for damage on the disk. A {@link ScrubTask} reads its
 * files in such short steps, so that the scrub can pause in between.
 *
 * @param rows how many keys, hints, log frames or metadata files were read and are intact
 * @param bytes that were read
 * @param more whether the task has more to read
 * @param found the damage that this step found
 */
record ScrubSlice(long rows, long bytes, boolean more, List<ScrubFinding> found) {
    /** There was nothing to read. */
    static final ScrubSlice NOTHING = new ScrubSlice(/* rows= */ 0, /* bytes= */ 0, /* more= */ false, List.of());
    /**
     * The node closed or replaced the file during the step, so the wrong bytes that it read prove no damage. The step
     * is repeated on the current file.
     */
    static final ScrubSlice RETRY = new ScrubSlice(/* rows= */ 0, /* bytes= */ 0, /* more= */ true, List.of());

    ScrubSlice {
        found = List.copyOf(found);
    }

    static ScrubSlice sound(long rows, long bytes, boolean more) {
        return new ScrubSlice(rows, bytes, more, List.of());
    }

    /** The task ends with this finding. */
    static ScrubSlice damaged(long bytes, ScrubFinding finding) {
        return new ScrubSlice(/* rows= */ 0, bytes, /* more= */ false, List.of(finding));
    }
}
