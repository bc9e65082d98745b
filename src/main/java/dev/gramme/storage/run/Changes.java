package dev.gramme.storage.run;

import dev.gramme.storage.record.MemtableEntry;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * States and removals for a flush, by their {@code RecordKeys}. The flush goes through them several times, and must
 * find the same ones each time.
 */
public interface Changes {
    Iterator<byte[]> byToken();

    /** The keys with a sort key, or those without, in the order of their {@code IndexKeys}. */
    Iterator<byte[]> byName(boolean withSortKey);

    /** Returns at least the first {@code maxBytes} of the change; null if the key does not belong to the flush. */
    @Nullable
    MemtableEntry get(byte[] record, int maxBytes);

    /** The state that the file has for the key; null if the flush must look it up. */
    default @Nullable StateHeader replaced(byte[] record) {
        return null;
    }

    /** Whether the changes were discarded during the flush, so that it may have seen only some of them. */
    default boolean isDiscarded() {
        return false;
    }
}
