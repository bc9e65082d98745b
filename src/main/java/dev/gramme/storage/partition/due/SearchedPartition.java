package dev.gramme.storage.partition.due;

import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.EntryCursor;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A partition's file and memtable, for one page of a search. A {@code rowKey} is a key encoded by token. */
public interface SearchedPartition {
    /**
     * An entry of the memtable.
     *
     * @param state is empty for a removal. In the order of tokens, it may be null if the key has no deadline
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Recent(byte[] key, Supplier<@Nullable VersionSet> state) {}

    /**
     * Walks over the file's index of deadlines from this key on. It may skip entries that are not due, or turn them
     * into removals.
     */
    EntryCursor deadlines(byte[] from, DeadlineCause cause, long wallMillis);

    Iterator<Recent> recentByToken(byte[] firstRowKey);

    Iterator<Recent> recentByName(byte[] firstName, boolean withSortKey);

    /** Returns the newest state. Values that had expired by {@code wallMillis} may come as stubs. */
    VersionSet read(byte[] rowKey, long wallMillis);

    /**
     * Puts the states that were read into the loop's cache, as far as they are whole and still current. Only the loop
     * may call this. The purge or the write of a stub that follows then need not wait for the disk.
     */
    void keep();
}
