package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the items of a table consistently. Its methods block, retry, and are thread-safe. */
public interface TableReader {
    /** @param lastKey null at the end of the segment */
    record Items(List<Item> items, @Nullable Item lastKey) {}

    /** Returns the items that exist, in any order. */
    List<Item> read(List<Item> keys);

    /** @param afterKey {@link Item#EMPTY} at the beginning */
    Items scan(int segment, Item afterKey);
}
