package dev.gramme.model.bucket;

import java.util.HexFormat;

/**
 * A hidden property by which nodes ask each other to check a bucket's indexes against its values. It holds the hybrid
 * logical time of the latest request. Clients, exports and restores never see it, so it is no {@link BucketProperty}.
 *
 * <p>A request must not make the bucket's settings look newer. So its {@link TaggedValue} keeps its time, and the later
 * request wins by its text, which has a fixed length.
 */
public final class IndexCheckRequest {
    private static final int TAG = 9;
    private static final TaggedValue NEVER = new TaggedValue(TAG, /* time= */ 0, "0");

    private IndexCheckRequest() {}

    /** Returns 0 if no check was ever requested. */
    public static long requestedAt(BucketProperties bucket) {
        return HexFormat.fromHexDigitsToLong(stored(bucket).text());
    }

    /** Adds a request that is later than the bucket's indexes and its last request, even if {@code now} is not. */
    public static BucketProperties addTo(BucketProperties bucket, long now) {
        long time = Math.max(now, Math.max(bucket.time(), requestedAt(bucket)) + 1);
        BucketPropertiesBuilder changed = bucket.toBuilder();
        changed.put(new TaggedValue(TAG, stored(bucket).time(), HexFormat.of().toHexDigits(time)));
        return changed.build();
    }

    private static TaggedValue stored(BucketProperties bucket) {
        for (TaggedValue value : bucket.tagged()) {
            if (value.tag() == TAG) {
                return value;
            }
        }
        return NEVER;
    }
}
