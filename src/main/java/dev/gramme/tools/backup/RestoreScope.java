package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.backup.restore.Selection;
import dev.gramme.protocol.index.Entries;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part to restore: one bucket, one table, or all but the {@code skipped} buckets.
 *
 * @param newName null unless a copy is restored
 * @param beganMillis when the restore began
 */
public record RestoreScope(
        @Nullable String bucket,
        @Nullable String table,
        List<String> skipped,
        @Nullable String newName,
        long beganMillis) {
    /** Decides, for each bucket of the backup, whether it is restored, skipped or renamed. */
    RestorePlan plan(BackupContents contents, RestoreTarget target, boolean returnsDeleted) {
        String only = table == null ? bucket : table;
        return only == null
                ? new RestorePlan(contents, target, skipped, returnsDeleted)
                : new RestorePlan(
                        contents, target, new Selection(only, table != null, newName, beganMillis), returnsDeleted);
    }

    /** Returns, for example, {@code bucket orders}; empty for the whole backup. */
    public String part() {
        if (table != null) {
            return "table " + table;
        }
        return bucket == null ? "" : "bucket " + bucket;
    }

    /** Of the hidden buckets, only the transactions matter, and only for strong buckets. */
    Predicate<String> bucketsToRead(BackupContents contents, List<Bucket> declared) {
        if (part().isEmpty()) {
            return name -> !Entries.isHidden(name) || name.equals(Catalogue.TRANSACTIONS);
        }
        String only = table == null ? bucket : contents.bucketOfTable(table);
        boolean isStrong = declared.stream()
                .anyMatch(
                        each -> each.bucket().equals(only) && each.consistency().equals(Bucket.STRONG));
        return name -> name.equals(only) || (isStrong && name.equals(Catalogue.TRANSACTIONS));
    }
}
