package dev.gramme.storage.sstable;

import org.jspecify.annotations.Nullable;

/**
 * An SSTable (sorted string table), one of the layers of a partition's file: sorted entries that never change. A read
 * asks the SSTables from the newest to the oldest. The first byte of an entry's key names its {@link Section}, such as
 * the states or an index.
 *
 * <p>Any number of threads may read an SSTable. A read that meets damage throws a {@code StoreBrokenException}: it
 * never reports an entry as absent, because an older SSTable would then answer.
 */
public sealed interface Sstable permits BlockSstable, OldTree {
    /**
     * False if the SSTable has no entry, in any section, for a key with this token. It may read a Bloom filter from the
     * disk.
     */
    boolean mayContain(long token);

    /**
     * False if the SSTable has no entry for a record beneath this key, which is encoded by name. It may read a filter.
     */
    default boolean mayHaveRecordsOf(byte[] parent) {
        return true;
    }

    /** Whether a recent listing has {@linkplain #noteEmpty found} that no entry's key begins with these bytes. */
    default boolean isKnownEmpty(byte[] prefix) {
        return false;
    }

    /** Remembers for a while that no entry's key begins with these bytes. */
    default void noteEmpty(byte[] prefix) {}

    boolean has(Section section);

    /**
     * False if no key of the SSTable has reached a deadline of this cause by {@code wallMillis}. A cause stands for the
     * purge of tombstones, for stubs, or for one time-to-live attribute of a table: see {@link Deadlines}.
     */
    boolean mayBeDue(int cause, long wallMillis);

    /** The slices of the SSTable's index for purges or for stubs; null if it has no such index. */
    default Deadlines.@Nullable Slices slices(int cause) {
        return null;
    }

    /** Walks from a key upwards, or over the keys below it downwards, to the end of that key's section. */
    EntryCursor cursor(byte[] from, boolean backwards);

    /** As {@link #cursor} upwards in {@code STATES}, but may return only the headers, which reads much less. */
    default EntryCursor digests(byte[] from) {
        return cursor(from, /* backwards= */ false);
    }

    /**
     * As {@link #cursor} upwards in {@code STATES}, but fails where {@link #digests} would differ. The scrub uses it,
     * because anti-entropy and backups trust those digests without reading the states.
     */
    default EntryCursor statesWithDigestCheck(byte[] from) {
        return cursor(from, /* backwards= */ false);
    }

    /**
     * Returns the key at which a walk reaches the end of the <em>stretch</em> that includes this key. A stretch is a
     * long sequence of tombstones and removal markers in {@code RECORDS} or {@code NAMES}. If the SSTable has recorded
     * none here, the result is the key itself.
     */
    default byte[] endOfStretch(byte[] key, boolean backwards) {
        return key;
    }

    /**
     * Returns the entry with this key, in the section {@code STATES}, {@code RECORDS} or {@code NAMES}; null if there
     * is none.
     */
    @Nullable
    SstableEntry find(byte[] key);
}
