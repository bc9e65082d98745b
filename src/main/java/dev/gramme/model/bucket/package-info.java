/**
 * The properties of a bucket: conflict policy, quorums, expiry, indexes, the change stream, and the table that it
 * holds, if any. The {@link dev.gramme.model.bucket.Catalogue} has those of all buckets, and
 * {@link dev.gramme.model.bucket.BucketProperty} declares each property.
 */
@NullMarked
package dev.gramme.model.bucket;

import org.jspecify.annotations.NullMarked;
