package dev.gramme.protocol.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The one bucket or table that a restore is limited to.
 *
 * @param newName the name under which it is restored; null for its own
 * @param wallMillis when the restore began. A new table's bucket is named after it
 */
public record Selection(
        String name, boolean isTable, @Nullable String newName, long wallMillis) {
    /** Returns the properties of a bucket's copy. It has no change stream. */
    BucketProperties copyOf(BucketProperties original) {
        BucketProperties copy = new BucketProperties(
                        Objects.requireNonNull(newName),
                        original.policy(),
                        original.r(),
                        original.w(),
                        original.ttlSeconds(),
                        original.resolvesToLatest(),
                        0)
                .withLocal(original.isLocal())
                .with(original.indexes());
        return original.hasRecords() ? copy.withRecords() : copy;
    }

    /** Returns the properties of a table's copy, in a bucket that no deleted table of that name has had. */
    BucketProperties copyOf(Table original, RestorePlan.Target target) {
        Table copy = original.copyAs(Objects.requireNonNull(newName), wallMillis);
        SortedMap<String, BucketProperties> taken = new TreeMap<>();
        while (true) {
            String bucket = TableBuckets.next(copy.name(), copy.isAlwaysWritable(), taken, wallMillis);
            BucketProperties properties = TableBuckets.properties(bucket, copy, false, target.replicas());
            if (!target.isDeletedTable(bucket).orElse(false)) {
                return properties;
            }
            taken.put(bucket, properties);
        }
    }
}
