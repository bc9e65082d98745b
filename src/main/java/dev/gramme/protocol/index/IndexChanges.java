package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.IndexCheckRequest;
import java.util.List;

/**
 * Tells which changes of the catalogue may make a {@link Pass} necessary. Finding out for certain takes a look at each
 * index in each partition, which would make the creation of many tables quadratic.
 */
final class IndexChanges {
    private IndexChanges() {}

    static boolean mayNeedPass(Catalogue before, Catalogue after) {
        int kept = 0;
        for (BucketProperties bucket : after.list(Catalogue.Kind.ONCE_INDEXED)) {
            if (before.get(bucket.bucket()) instanceof BucketProperties old
                    && old.indexes().wereAny()) {
                kept++;
                if (old != bucket && !haveSameIndexes(old, bucket)) {
                    return true;
                }
            } else if (!isNewTable(bucket)) {
                return true;
            }
        }
        return kept < before.list(Catalogue.Kind.ONCE_INDEXED).size();
    }

    private static boolean haveSameIndexes(BucketProperties one, BucketProperties other) {
        return asBuilt(one).equals(asBuilt(other))
                && one.timeOf(BucketProperty.INDEXES) == other.timeOf(BucketProperty.INDEXES)
                && IndexCheckRequest.requestedAt(one) == IndexCheckRequest.requestedAt(other);
    }

    /** The news that an index is built comes after its passes. */
    private static List<Index> asBuilt(BucketProperties bucket) {
        return bucket.indexes().all().stream().map(Index::built).toList();
    }

    /** The indexes that a table is created with are built from the start. */
    private static boolean isNewTable(BucketProperties bucket) {
        long lastChange = Math.max(bucket.timeOf(BucketProperty.INDEXES), IndexCheckRequest.requestedAt(bucket));
        return bucket.table() != null
                && !bucket.indexes().isEmpty()
                && bucket.indexes().all().stream()
                        .allMatch(index -> index.isBuilt() && index.createdTime() >= lastChange);
    }
}
