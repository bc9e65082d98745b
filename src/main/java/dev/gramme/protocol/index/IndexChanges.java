package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.IndexCheckRequest;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells which changes of the catalogue may make a {@link Pass} necessary. Finding out for certain takes a look at each
 * index in each partition, which would make the creation of many tables quadratic.
 */
final class IndexChanges {
    /** In the order of urgency. */
    enum Need {
        NONE,
        /**
         * Entries may have to be removed. That is so even if the indexes were only set again, as with each change of a
         * table, because this loop may have missed an index that was added and dropped in between.
         */
        REMOVAL,
        /** Queries or an erasure may be waiting for a pass. */
        PASS
    }

    private IndexChanges() {}

    static Need between(Catalogue before, Catalogue after) {
        return after.changesSince(before).stream()
                .map(name -> between(ifEverIndexed(before.get(name)), ifEverIndexed(after.get(name))))
                .max(Comparator.naturalOrder())
                .orElse(Need.NONE);
    }

    private static @Nullable BucketProperties ifEverIndexed(@Nullable BucketProperties bucket) {
        return bucket != null && bucket.indexes().wereAny() ? bucket : null;
    }

    private static Need between(@Nullable BucketProperties before, @Nullable BucketProperties after) {
        if (after == null) {
            return before == null ? Need.NONE : Need.REMOVAL;
        }
        if (before == null) {
            return isNewTable(after) ? Need.NONE : Need.PASS;
        }
        if (!asBuilt(before).containsAll(asBuilt(after))
                || IndexCheckRequest.requestedAt(after) > IndexCheckRequest.requestedAt(before)) {
            return Need.PASS;
        }
        boolean isSame = asBuilt(before).equals(asBuilt(after))
                && before.timeOf(BucketProperty.INDEXES) == after.timeOf(BucketProperty.INDEXES);
        return isSame ? Need.NONE : Need.REMOVAL;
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
