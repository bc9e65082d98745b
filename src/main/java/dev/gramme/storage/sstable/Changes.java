package dev.gramme.storage.sstable;

import dev.gramme.storage.file.MemtableEntry;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The input of a flush, which writes new states and removals of keys to a partition's file as one SSTable. They come
 * from the memtable (the changes in memory) or from a file that is being rewritten. The flush goes through them several
 * times, and must find the same ones each time, although clients go on writing.
 *
 * <p>Each change is identified by its {@code rowKey}: the key as {@code StateKeys} encodes it. The iterators return
 * these, and may include keys that were first written after the flush began, for which {@link #get} returns null.
 */
public interface Changes {
    /**
     * All keys, in the order of their tokens.
     *
     * @param readAheadBytes how much of each change the caller is likely to {@link #get}
     */
    Iterator<byte[]> byToken(int readAheadBytes);

    /** The keys with a sort key, or those without, in the order of bucket and name. */
    Iterator<byte[]> byName(boolean withSortKey);

    /** Returns at least the first {@code maxBytes} of the change; null if the key does not belong to the flush. */
    @Nullable
    MemtableEntry get(byte[] rowKey, int maxBytes);

    /** Whether {@link #get} would return a change. */
    default boolean contains(byte[] rowKey) {
        return get(rowKey, MemtableEntry.HEADER_BYTES) != null;
    }

    /** Digest, visibility and size of the state that the file has for the key; null if the flush must look it up. */
    default @Nullable StateHeader replaced(byte[] rowKey) {
        return null;
    }

    /**
     * Whether the changes were discarded during the flush, because the partition was dropped, so that the flush may
     * have seen only some of them. The flush then gives up, because the indexes of its SSTable might not match the
     * states.
     */
    default boolean isDiscarded() {
        return false;
    }
}
