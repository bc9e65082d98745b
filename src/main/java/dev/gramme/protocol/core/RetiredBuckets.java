package dev.gramme.protocol.core;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.table.TableBuckets;

/**
 * Tells which requests come from a node that has missed the deletion of a DynamoDB table, or the drop of a bucket.
 *
 * <p>The bucket of a deleted table is <em>retired</em>. A node that knows this sets a bit in the ids of its requests
 * for that bucket and its indexes. An id is chosen when an operation begins, so the bit is missing from all requests of
 * one that began before the news. Other nodes refuse such requests. Otherwise a client's write could be acknowledged in
 * a table that is gone, instead of reaching a new one of the same name. Requests with the bit pass, as they must to
 * empty the bucket.
 *
 * <p>A plain bucket keeps its name when it is dropped. There the bit changes with each drop, and nodes refuse the
 * requests in which it differs from their own.
 */
public final class RetiredBuckets {
    /** Lies above the other parts of an id. */
    public static final long KNOWN = 1L << 61;

    private RetiredBuckets() {}

    /** Whether the bucket has the items or an index of a table that this node knows to be deleted. */
    public static boolean isRetired(String bucket, ClusterState cluster) {
        String items = TableBuckets.ofItems(bucket);
        return items.startsWith(TableBuckets.PREFIX)
                && cluster.buckets().get(items) instanceof BucketProperties table
                && table.isRetired();
    }

    /** Returns {@link #KNOWN} if this node's requests for the bucket have the bit, and otherwise 0. */
    static long bitOf(String bucket, ClusterState cluster) {
        return isRetired(bucket, cluster) || drops(bucket, cluster) % 2 == 1 ? KNOWN : 0;
    }

    private static int drops(String bucket, ClusterState cluster) {
        return cluster.buckets().hasAny(Catalogue.Kind.ONCE_DROPPED)
                        && cluster.bucket(bucket).drop() instanceof BucketDrop drop
                ? drop.count()
                : 0;
    }

    /** Whether the sender of a request takes a retired bucket for live, or has not heard of the bucket's last drop. */
    public static boolean isMissedBy(long requestId, String bucket, ClusterState cluster) {
        return (isRetired(bucket, cluster) || drops(bucket, cluster) > 0)
                && (requestId & KNOWN) != bitOf(bucket, cluster);
    }
}
