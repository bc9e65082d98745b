package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.ConflictPolicy;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans the restore of a DynamoDB table, by comparing it with the cluster's table of the same name. A missing table is
 * created. An existing one keeps its settings, but must have the same key schema and consistency. A table that was
 * deleted after the backup stays deleted, unless the operator asks for its items.
 *
 * <p>Each creation of a table gives it a new bucket. So if the cluster's table was created anew, the items take a
 * detour into that bucket. The results go into the {@link Findings}.
 */
final class TableComparison {
    private final RestorePlan.Target target;
    private final boolean returnsDeleted;
    private final Findings findings;

    /** @param returnsDeleted whether the items of a deleted table go into a later table of the same name */
    TableComparison(RestorePlan.Target target, boolean returnsDeleted, Findings findings) {
        this.target = target;
        this.returnsDeleted = returnsDeleted;
        this.findings = findings;
    }

    /**
     * @param wanted the table in the backup
     * @param present the cluster's table of that name; null if there is none
     */
    void compare(StoredTable wanted, @Nullable StoredTable present) {
        String bucket = wanted.bucket().bucket();
        String name = wanted.table().name();
        boolean isInPlace = present != null && present.bucket().bucket().equals(bucket);
        if (wanted.bucket().policy() == ConflictPolicy.STRONG) {
            findings.strong.add(bucket);
        }
        // Whether to treat the backup's table as deleted; empty if the cluster does not tell. There is no need to ask
        // if the table is still in the same bucket, or if the operator wants its items in its successor anyway. Without
        // an answer, a missing table is simply created, but an existing one could get items that were deleted on
        // purpose.
        Optional<Boolean> isDeleted =
                isInPlace || (present != null && returnsDeleted) ? Optional.of(false) : target.isDeletedTable(bucket);
        if (isDeleted.isEmpty() && present != null) {
            findings.differences.add(
                    "the cluster does not tell whether table " + name + " was deleted after the backup, and"
                            + " created again. Use an access key that may read the table, or add --return-deleted");
        } else if (isDeleted.orElse(false)) {
            findings.leaveOut(bucket);
            findings.notes.add(
                    "table " + name + " is left out, because it was deleted after the backup. To get its items back, "
                            + (present == null ? "create the table and " : "") + "add --return-deleted");
        } else if (present == null) {
            noteStream(wanted.table(), null);
            int majority = Ring.majorityOf(target.replicas());
            findings.changes.add(BucketProperties.builder(bucket)
                    .policy(wanted.bucket().policy())
                    .quorums(majority, majority)
                    .hasRecords(true)
                    .indexes(wanted.bucket().indexes())
                    .table(Objects.requireNonNull(wanted.bucket().table()))
                    .build());
        } else if (!shape(wanted).equals(shape(present))) {
            findings.differences.add("table " + name + " is " + shape(wanted) + " in the backup, and " + shape(present)
                    + " in the cluster. Delete it in the cluster, or add --skip " + name);
        } else {
            noteStream(wanted.table(), present);
            if (!isInPlace) {
                findings.detours.put(bucket, present.bucket().bucket());
            }
            if (!settings(wanted.table()).equals(settings(present.table()))) {
                findings.notes.add("table " + name + " keeps " + settings(present.table()) + "; in the backup it has "
                        + settings(wanted.table()));
            }
        }
    }

    private void noteStream(Table wanted, @Nullable StoredTable present) {
        if (wanted.streamView().isEmpty()) {
            return;
        }
        if (present == null) {
            findings.notes.add("table " + wanted.name()
                    + " gets a new stream, without the old one's records: give its readers the new ARN");
        } else if (present.table().streamView().isEmpty()) {
            findings.notes.add("the stream of table " + wanted.name()
                    + " is off; in the backup it is on. Enable it with UpdateTable");
        }
    }

    /** Describes everything on which the names and the encoding of the items depend. */
    private static String shape(StoredTable stored) {
        return (stored.bucket().policy() == ConflictPolicy.STRONG ? "strong" : "always writable") + " with the key "
                + stored.table().key().attributes().stream()
                        .map(attribute -> attribute.name() + " (" + attribute.type() + ")")
                        .collect(Collectors.joining(", "));
    }

    private static String settings(Table table) {
        return "the indexes "
                + table.indexes().stream()
                        .map(index -> index.name() + index.key().names())
                        .sorted()
                        .toList()
                + (table.timeToLive() == null ? " and no expiry" : " and expiry by " + table.timeToLive());
    }
}
