package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the items of a table consistently. Its methods block, retry, and are thread-safe. */
public interface TableReader {
    /** @param lastKey null at the end of the segment */
    record Items(List<Item> items, @Nullable Item lastKey) {}

    /**
     * Returns the items that exist, in any order. The copy deletes the item of each key that is missing here, so a key
     * that could not be read must be retried, and never be left out.
     */
    List<Item> read(List<Item> keys);

    /**
     * Reads a page of one of the {@link CopyPosition#SEGMENTS} parts of the table, which are scanned in parallel.
     *
     * @param afterKey the {@code lastKey} of the previous page; {@link Item#EMPTY} at the beginning
     */
    Items scan(int segment, Item afterKey);
}
