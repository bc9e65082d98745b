package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;

/** Tells whether an index keeps the expired siblings of a key from becoming stubs. */
public final class ExpiredSiblings {
    private ExpiredSiblings() {}

    /**
     * Whether index entries that outlive the expired values may depend on them. The entries of an array or a document
     * are computed from all siblings together, and the next write must compute the same ones to remove them.
     */
    public static boolean areNeededByIndex(VersionSet state, BucketProperties bucket, long expiredMillis) {
        return !state.unexpired(expiredMillis).values().isEmpty()
                && bucket.indexes().all().stream()
                        .anyMatch(index -> index.isOverArray() || bucket.policy() == ConflictPolicy.MERGE);
    }
}
