package dev.gramme.protocol.erasure;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.catalogue.StoredBuckets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the hash of a catalogue, which may be large, until that changes. Not thread-safe. */
final class CatalogueHash {
    private @Nullable Catalogue hashed;
    private long hash;

    void follow(@Nullable Catalogue buckets) {
        if (buckets != hashed) {
            hashed = buckets;
            hash = buckets == null ? 0 : of(buckets);
        }
    }

    private static long of(Catalogue buckets) {
        return buckets.values().stream()
                        .mapToLong(bucket -> Hashes.mix(Hashes.fnv(StoredBuckets.encode(List.of(bucket)))))
                        .sum()
                | 1;
    }

    /** Returns 0 only without a catalogue. */
    long hash() {
        return hash;
    }
}
