package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The table that a {@link LiveCopy} reads. All reads are consistent. Its methods block, retry, and are thread-safe. */
public interface LiveSource {
    /** @param status the stream's before the first shard was listed, such as {@code DISABLED} */
    record Listing(String status, Set<String> shards) {}

    record StreamRecord(String sequence, long wallMillis, Item key) {}

    /** @param next the iterator of the next page; null at the end of the shard */
    record Records(List<StreamRecord> records, @Nullable String next) {}

    /** @param lastKey null at the end of the segment */
    record Items(List<Item> items, @Nullable Item lastKey) {}

    /** Returns the ARN of the table's latest stream; empty if there is none. */
    String latestStream();

    Listing shards(String stream);

    /** @param afterSequence empty for the oldest record that the shard still has */
    String iterator(String stream, String shard, String afterSequence) throws GoneException;

    /** Returns null if the iterator has expired. */
    @Nullable
    Records records(String iterator) throws GoneException;

    /** Returns the items that exist, in any order. */
    List<Item> read(List<Item> keys);

    /** @param afterKey {@link Item#EMPTY} at the beginning */
    Items scan(int segment, Item afterKey);

    /** The stream no longer has a position, or its whole shard. */
    final class GoneException extends Exception {
        public GoneException(Throwable cause) {
            super(cause);
        }
    }
}
