package dev.gramme.model.bucket;

import dev.gramme.model.version.HybridLogicalClock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a bucket's change feed, as one of its {@link BucketProperties}. The feed is divided into ordered
 * shards, and a key always stays in the same one. The package {@code protocol.changes} publishes and reads the events.
 *
 * @param isHistory whether it has every change with its old value. Otherwise it has the names of the changed keys
 * @param id the hybrid logical time at which it began; 0 until a node has accepted the definition
 */
public record ChangeStream(boolean isHistory, int shards, long id) {
    public static final int MAX_SHARDS = 64;

    /** For how long a member that has missed the beginning of a history may still propose writes without events. */
    public static final int LEASE_MILLIS = 3_000;

    /** How long events can be read. */
    public static final int KEPT_SECONDS = 86_400;

    /** The hidden strong bucket that stores the events of all streams, in batches called pages. */
    public static final String PAGES = "#changes";

    /** Returns the value of the bucket property {@code changes}. */
    public String kind() {
        return isHistory ? "history" : "keys";
    }

    public long beganMillis() {
        return HybridLogicalClock.millis(id);
    }

    /** Returns the name by which DynamoDB's API tells this stream from the table's earlier ones. */
    public String label() {
        return String.format(
                Locale.ROOT,
                "%tFT%<tT.%<tL",
                Instant.ofEpochMilli(beganMillis()).atZone(ZoneOffset.UTC));
    }

    /** Whether both have the same definition, whenever they began. */
    public boolean isLike(@Nullable ChangeStream other) {
        return other != null && isHistory == other.isHistory && shards == other.shards;
    }

    public ChangeStream begunAt(long time) {
        return new ChangeStream(isHistory, shards, time);
    }
}
