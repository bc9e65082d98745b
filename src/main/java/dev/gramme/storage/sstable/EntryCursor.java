package dev.gramme.storage.sstable;

import java.util.Iterator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over entries of the SSTables in a partition's file, in ascending or descending order of their keys. It
 * stays within one {@link Section}, such as the states or the index of names.
 */
@FunctionalInterface
public interface EntryCursor {
    EntryCursor EMPTY = () -> null;

    /** The next entry; null at the end. */
    @Nullable
    SstableEntry next();

    /** @param entry returns null for the items to leave out */
    static <T> EntryCursor of(Iterator<T> items, Function<T, @Nullable SstableEntry> entry) {
        return () -> {
            SstableEntry next = null;
            while (next == null && items.hasNext()) {
                next = entry.apply(items.next());
            }
            return next;
        };
    }
}
