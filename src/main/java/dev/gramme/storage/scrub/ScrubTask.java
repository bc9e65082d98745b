package dev.gramme.storage.scrub;

/**
 * One job of the scrub: checking a partition's file, the hints, the commit log or the metadata files. Each call of
 * {@link #next} reads a short slice, and says whether more follows. A task deals with the damage that it finds, or
 * requests the repair, before it reports it.
 */
public interface ScrubTask {
    ScrubSlice next();

    /**
     * Called again and again while the scrub waits for busy clients. A file can't reuse space while a task has pinned a
     * version of it, and would grow with each write. So the task releases a version that many writes have left behind,
     * and later continues at the same place in a newer one.
     */
    default void releaseOutdated() {}

    /** Releases what the task keeps open between slices, whether or not it has finished. */
    default void close() {}
}
