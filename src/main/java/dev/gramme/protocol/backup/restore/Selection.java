package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The one bucket or DynamoDB table that the restore of a backup is limited to, and optionally a new name under which it
 * is restored as a copy.
 *
 * @param newName the name under which it is restored; null for its own
 * @param wallMillis when the restore began. The name of a new table's bucket includes this time
 */
public record Selection(
        String name, boolean isTable, @Nullable String newName, long wallMillis) {
    /** Returns the properties of a bucket's copy. It has no change stream. */
    BucketProperties copyOf(BucketProperties original) {
        return original.restoredAs(Objects.requireNonNull(newName)).build();
    }

    /**
     * Returns the properties of a table's copy. Its bucket's name ends with a number, which is raised until no deleted
     * table has had that name in the target cluster. The cluster would treat the copy in such a bucket as deleted.
     */
    BucketProperties copyOf(Table original, RestorePlan.Target target) {
        Table copy = original.copyAs(Objects.requireNonNull(newName), wallMillis);
        SortedMap<String, BucketProperties> taken = new TreeMap<>();
        while (true) {
            String bucket = TableBuckets.next(copy.name(), copy.isAlwaysWritable(), taken, wallMillis);
            // The copy is about to be filled, so its indexes do not count as built yet.
            BucketProperties properties =
                    TableBuckets.properties(bucket, copy, /* isEmpty= */ false, target.replicas());
            if (!target.isDeletedTable(bucket).orElse(false)) {
                return properties;
            }
            taken.put(bucket, properties);
        }
    }
}
