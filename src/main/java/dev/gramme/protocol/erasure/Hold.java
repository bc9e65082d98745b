package dev.gramme.protocol.erasure;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Something that holds the watermark back. Times are wall-clock milliseconds.
 *
 * @param where a node, or for remains a bucket; empty if it concerns neither
 * @param sinceMillis the watermark can't pass this time; 0 if it can't move at all
 * @param untilMillis when the last of these remains will be ready for a round; 0 if that takes an operator, or is
 *     unknown
 */
public record Hold(Cause cause, String where, long sinceMillis, long untilMillis) {
    public enum Cause {
        NODE_SILENT,
        NODE_EVICTED,
        NODE_FULL,
        NO_ROOM_TO_REWRITE,
        FILE_UNAVAILABLE,
        PREVIOUS_RELEASE,
        RING_CHANGE,
        REBUILD,
        UNCONFIRMED_TIME,
        QUARANTINE,
        TOMBSTONES,
        EXPIRED_SIBLINGS,
        HIDDEN_SIBLINGS,
        REMOVED_FIELDS,
        RETRY_RESULTS,
        STREAM_EVENTS,
        TRANSACTIONS,
        BULK_DELETES,
        DROPPED_DATA;

        /** Whether rounds wait meanwhile. */
        public boolean blocksRounds() {
            return compareTo(QUARANTINE) < 0;
        }
    }

    static Hold of(Cause cause, String node) {
        return new Hold(cause, node, /* sinceMillis= */ 0, /* untilMillis= */ 0);
    }

    /**
     * Combines remains of the same cause into one, which names the bucket of the oldest. Each node's own holds stay.
     */
    public static List<Hold> combine(Stream<Hold> holds) {
        SortedMap<Hold, Hold> combined = new TreeMap<>(Comparator.comparing(Hold::cause)
                .thenComparing(hold -> hold.cause.compareTo(Cause.QUARANTINE) <= 0 ? hold.where : ""));
        holds.forEach(hold -> combined.merge(hold, hold, Hold::with));
        return List.copyOf(combined.values());
    }

    private Hold with(Hold other) {
        Hold older = other.sinceMillis < sinceMillis ? other : this;
        // If the oldest remains don't go by themselves, waiting for the others will not move the watermark.
        long millis = older.untilMillis == 0 ? 0 : Math.max(untilMillis, other.untilMillis);
        return new Hold(cause, older.where, older.sinceMillis, millis);
    }
}
