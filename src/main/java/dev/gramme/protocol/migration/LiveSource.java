package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The table that a {@link LiveCopy} reads, with its stream. Its methods block, retry, and are thread-safe. */
public interface LiveSource extends TableReader {
    /**
     * @param status the stream's, such as {@code DISABLED}, from before the first shard was listed. A later one could
     *     say that the stream has ended although the listing lacks its last shards, and the copy would end without them
     * @param shards by their ids
     */
    record Listing(String status, SortedMap<String, Shard> shards) {
        boolean isDisabled() {
            return status.equals("DISABLED");
        }
    }

    /**
     * @param parent the id of the shard that this one continues; empty if the source names none
     * @param endingSequence empty if the source names none, as for an open shard
     */
    record Shard(String parent, String endingSequence) {}

    /**
     * @param wallMillis when the item was changed, which shows how close the copy is to losing records by expiry; 0 if
     *     the source gives no time
     */
    record StreamRecord(String sequence, long wallMillis, Item key) {}

    /**
     * @param next the iterator of the next page; null at the end of the shard, but emulators omit it elsewhere too
     * @param isBlank whether the answer lacked even an empty list of records. A broken proxy is likelier to send that
     *     than DynamoDB, so it takes far more such answers before the shard counts as ended and its reading stops
     */
    record Records(List<StreamRecord> records, @Nullable String next, boolean isBlank) {}

    /** Returns the ARN of the table's latest stream; empty if there is none. */
    String latestStream();

    Listing shards(String stream);

    /** @param afterSequence empty for the oldest record that the shard still has */
    String iterator(String stream, String shard, String afterSequence) throws GoneException;

    /** Returns null if the iterator has expired. */
    @Nullable
    Records records(String iterator) throws GoneException;

    /** The stream no longer has a position, or its whole shard. */
    final class GoneException extends Exception {
        public GoneException(Throwable cause) {
            super(cause);
        }
    }
}
