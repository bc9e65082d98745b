package dev.gramme.model.bucket;

import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.version.ConflictPolicy;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bucket, which are the same on every node. Of two settings, the one with the higher time holds.
 *
 * @param r the default R of its gets, 1 to N
 * @param w the default W of its puts, 1 to N
 * @param ttlSeconds the time to live of values whose put does not set one, 1 to {@link TimeToLive#MAX_SECONDS}; 0 if
 *     they never expire
 * @param resolvesToLatest whether reads return the latest of several siblings by default, and not all of them
 * @param hasRecords whether records may lie beneath its keys. Once true, it stays so
 * @param table null unless the bucket belongs to DynamoDB's API
 * @param time the hybrid logical time of the change; 0 for the defaults
 */
public record BucketProperties(
        String bucket,
        ConflictPolicy policy,
        int r,
        int w,
        int ttlSeconds,
        boolean resolvesToLatest,
        boolean hasRecords,
        Indexes indexes,
        @Nullable TableDefinition table,
        long time) {
    public static final int MAX_BUCKETS_WITH_PROPERTIES = 1_024;

    /** A bucket without records and indexes. */
    public BucketProperties(
            String bucket, ConflictPolicy policy, int r, int w, int ttlSeconds, boolean resolvesToLatest, long time) {
        this(bucket, policy, r, w, ttlSeconds, resolvesToLatest, false, Indexes.NONE, null, time);
    }

    /** A bucket whose reads return all siblings. */
    public BucketProperties(String bucket, ConflictPolicy policy, int r, int w, int ttlSeconds, long time) {
        this(bucket, policy, r, w, ttlSeconds, false, time);
    }

    /** A bucket whose values never expire. */
    public BucketProperties(String bucket, ConflictPolicy policy, int r, int w, long time) {
        this(bucket, policy, r, w, 0, time);
    }

    /** Returns the defaults: R = W = 2, or 1 if N is 1, and siblings are kept. */
    public static BucketProperties defaults(String bucket, int replicas) {
        int quorum = Math.min(2, replicas);
        return new BucketProperties(bucket, ConflictPolicy.SIBLINGS, quorum, quorum, 0);
    }

    public BucketProperties withRecords() {
        return new BucketProperties(bucket, policy, r, w, ttlSeconds, resolvesToLatest, true, indexes, table, time);
    }

    public BucketProperties with(Indexes other) {
        return new BucketProperties(bucket, policy, r, w, ttlSeconds, resolvesToLatest, hasRecords, other, table, time);
    }

    public BucketProperties with(TableDefinition other) {
        return new BucketProperties(
                bucket, policy, r, w, ttlSeconds, resolvesToLatest, hasRecords, indexes, other, time);
    }

    /** Whether this was the bucket of a table, which nobody uses any more. */
    public boolean isRetired() {
        return table != null && table.isDeleted();
    }

    public BucketProperties at(long changed) {
        return new BucketProperties(
                bucket, policy, r, w, ttlSeconds, resolvesToLatest, hasRecords, indexes, table, changed);
    }
}
