package dev.gramme.model.request;

import java.util.List;

/**
 * A page of the buckets that one replica holds in one partition.
 *
 * @param buckets in order of name, without duplicates
 * @param complete whether no bucket follows the last one
 */
public record BucketPage(List<BucketSize> buckets, boolean complete) {
    public static final BucketPage EMPTY = new BucketPage(List.of(), true);

    public BucketPage {
        buckets = List.copyOf(buckets);
    }

    /**
     * Estimates what a bucket holds. Keys without a value don't count.
     *
     * @param bytes of one copy, with what the store adds to the values
     */
    public record BucketSize(String bucket, long keys, long bytes) {}
}
