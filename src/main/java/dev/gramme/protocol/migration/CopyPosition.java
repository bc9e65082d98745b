package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * How far a {@link LiveCopy} has got. Times are milliseconds since the epoch.
 *
 * @param stream the ARN of the source's stream
 * @param listedMillis when the shards were last listed. Any shard that is unknown is younger
 * @param hasStreamEnded whether the stream is disabled and all its records are applied, or a {@link TableRepair} has
 *     made them unnecessary
 * @param shards by their ids
 * @param segments the last key of each unfinished segment of the Scan; {@link Item#EMPTY} at its beginning
 * @param scanned how many items the Scan has copied
 * @param records how many records of the stream are applied
 */
public record CopyPosition(
        String stream,
        long listedMillis,
        boolean hasStreamEnded,
        SortedMap<String, InShard> shards,
        SortedMap<Integer, Item> segments,
        long scanned,
        long records) {
    public static final int SEGMENTS = 8;

    /** An hour less than a stream keeps its records, to allow for the clocks. */
    static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(23);

    /**
     * @param sequence of the last record that is applied; empty for none
     * @param recordMillis the time of that record
     * @param readUntilMillis the shard's earlier changes are applied, or older than the Scan
     */
    public record InShard(String sequence, long recordMillis, long readUntilMillis, boolean hasEnded) {
        static InShard beginning(long readUntilMillis) {
            return new InShard("", /* recordMillis= */ 0, readUntilMillis, /* hasEnded= */ false);
        }
    }

    /**
     * The stream must be enabled by now. Otherwise a write between the Scan of its item and the start of the stream
     * would be in neither.
     */
    public static CopyPosition first(String stream, long nowMillis) {
        return new CopyPosition(
                stream,
                nowMillis,
                /* hasStreamEnded= */ false,
                new TreeMap<>(),
                allSegments(),
                /* scanned= */ 0,
                /* records= */ 0);
    }

    /** Returns the segments of a Scan that has not begun. */
    public static SortedMap<Integer, Item> allSegments() {
        SortedMap<Integer, Item> segments = new TreeMap<>();
        IntStream.range(0, SEGMENTS).forEach(segment -> segments.put(segment, Item.EMPTY));
        return segments;
    }

    /** The end of a copy that has all writes until {@code asOfMillis}. */
    CopyPosition finished(long asOfMillis) {
        return new CopyPosition(
                stream, asOfMillis, /* hasStreamEnded= */ true, new TreeMap<>(), new TreeMap<>(), scanned, records);
    }

    public boolean isFinished() {
        return hasStreamEnded && segments.isEmpty();
    }

    /**
     * Whether the oldest unread change may have expired from the stream, which drops it without an error, so that the
     * copy would silently keep an old item. That change is in an unfinished shard, or in one that has appeared since
     * the last listing.
     */
    boolean mayHaveMissedRecords(long nowMillis) {
        long oldest = shards.values().stream()
                .filter(shard -> !shard.hasEnded)
                .mapToLong(InShard::readUntilMillis)
                .reduce(listedMillis, Math::min);
        return nowMillis - oldest > KEPT_MILLIS;
    }
}
