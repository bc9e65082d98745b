package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A cluster with N = 3, as a restore sees it.
 *
 * @param all also the buckets of deleted tables
 * @param withValues tells the buckets that have values
 * @param unlistable the buckets whose listing fails, and of which the cluster does not tell whether they were deleted
 */
public record KnownBuckets(
        Collection<BucketProperties> all, Predicate<String> withValues, Collection<String> unlistable, Drops drops)
        implements RestorePlan.Target {
    public KnownBuckets(Collection<BucketProperties> all, Predicate<String> withValues, Collection<String> unlistable) {
        this(all, withValues, unlistable, Drops.NONE);
    }

    public KnownBuckets(Collection<BucketProperties> all, Predicate<String> withValues) {
        this(all, withValues, List.of());
    }

    /** Returns the bucket of a strong table, whose partition key is a string. */
    public static BucketProperties table(String name, int generation, String key) {
        String definition = """
                {"Table":{"TableName":"%s","KeySchema":[{"AttributeName":"%s","KeyType":"HASH"}],\
                "AttributeDefinitions":[{"AttributeName":"%2$s","AttributeType":"S"}]}}""".formatted(name, key);
        return BucketProperties.builder(TableBuckets.prefix(name) + "%06ds".formatted(generation))
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .hasRecords(true)
                .table(new TableDefinition(definition, false))
                .build();
    }

    @Override
    public int replicas() {
        return 3;
    }

    @Override
    public SortedMap<String, BucketProperties> buckets() {
        SortedMap<String, BucketProperties> buckets = new TreeMap<>();
        all.stream().filter(bucket -> !bucket.isRetired()).forEach(bucket -> buckets.put(bucket.bucket(), bucket));
        return buckets;
    }

    @Override
    public Optional<Boolean> isDeletedTable(String name) {
        return unlistable.contains(name)
                ? Optional.empty()
                : Optional.of(all.stream().anyMatch(bucket -> bucket.bucket().equals(name) && bucket.isRetired()));
    }

    @Override
    public Optional<Boolean> hasValues(String bucket) {
        return unlistable.contains(bucket) ? Optional.empty() : Optional.of(withValues.test(bucket));
    }
}
