package dev.gramme.storage.run;

import org.jspecify.annotations.Nullable;

/**
 * Sorted entries that never change. Any number of threads may read them. A read that meets damage throws a
 * {@code StoreBrokenException}: it never reports an entry as absent, because an older run would then answer.
 */
sealed interface Run permits BlockRun, OldTree {
    /** False if the run has no entry, in any section, for a key with this token. It may read a filter. */
    boolean mayContain(long token);

    boolean has(Section section);

    /** False if none of the run's {@link Deadlines} with this cause has come. */
    boolean mayBeDue(int cause, long wallMillis);

    /** Walks from a key upwards, or over the keys below it downwards, to the end of that key's section. */
    EntryCursor cursor(byte[] from, boolean backwards);

    /** Returns the entry with this key, in the states, records or names; null if there is none. */
    @Nullable
    RunEntry find(byte[] key);
}
