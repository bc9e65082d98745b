package dev.gramme.http.rest.batch;

import dev.gramme.model.request.ReadWindow;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the buckets in which the last batch found only small values. The next batch then needs no first round of
 * reads to learn that ({@link ReadWindow}), which saves a round trip to the replicas. Thread-safe.
 */
final class RecentSizes {
    static final int SMALL_BYTES = 16 << 10;

    /** By the hash of the name. Buckets with the same slot displace each other. */
    private final AtomicReferenceArray<@Nullable String> small = new AtomicReferenceArray<>(256);

    boolean wereSmall(String bucket) {
        return bucket.equals(small.get(slotOf(bucket)));
    }

    void note(String bucket, boolean wereSmall) {
        small.set(slotOf(bucket), wereSmall ? bucket : null);
    }

    private int slotOf(String bucket) {
        return Math.floorMod(bucket.hashCode(), small.length());
    }
}
