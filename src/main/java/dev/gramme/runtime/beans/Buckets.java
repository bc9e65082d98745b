package dev.gramme.runtime.beans;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.version.ConflictPolicy;
import io.smallrye.mutiny.Uni;
import java.util.SortedMap;

/** The properties of the buckets. A bucket without properties of its own has the defaults. */
public interface Buckets {
    /** N, the number of copies of each key. It is the same in all buckets. */
    int replicas();

    /** Q, on which the keys of records depend. */
    int partitions();

    BucketProperties properties(String bucket);

    default boolean isStrong(String bucket) {
        return properties(bucket).policy() == ConflictPolicy.STRONG;
    }

    /** The properties of all buckets that have their own, by name. */
    SortedMap<String, BucketProperties> all();

    /**
     * Sets a bucket's properties; the other nodes learn of them soon after. Fails with {@link IllegalArgumentException}
     * if the properties are not valid.
     */
    Uni<BucketProperties> set(BucketProperties properties);

    /** Tells all members that an index is built, so that none has to ask the partitions again. */
    void built(String bucket, Index index);
}
