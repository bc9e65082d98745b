package dev.gramme.http.catalogue;

import dev.gramme.http.ProblemReply;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import java.util.Objects;

/**
 * Creates, updates and deletes the definitions of DynamoDB tables, on which the nodes must agree
 * ({@link TableAgreement}). A table is a bucket with the definition among its properties, and a change is a
 * compare-and-set of these properties. Each creation of a table name gets a new bucket, and the names of all of them
 * have the same {@code prefix}. The bucket of a deleted table is <i>retired</i>.
 */
public final class TableChanges {
    private TableChanges() {}

    /**
     * Carries out a change, and waits until all members that are up know of it, because the client's next request may
     * go to any of them. Fails with {@link IllegalArgumentException} if it exceeds a limit, and with {@link
     * ProblemException} if the nodes can't agree now.
     */
    public static Uni<TableAgreement.Agreed> agree(
            Buckets buckets, AccessKeys keys, String prefix, TableAgreement.Change change) {
        // Comparing the access keys with all members also syncs the buckets' properties, and so spreads the change.
        return buckets.changeTable(prefix, change)
                .map(TableChanges::agreed)
                .call(() -> keys.compare(/* toAll= */ true));
    }

    /**
     * Creates a table of a backup in its former bucket. That must not be the bucket of a deleted table, whose
     * tombstones and background delete would hide the restored items.
     */
    public static Uni<TableAgreement.Agreed> restore(Buckets buckets, AccessKeys keys, String bucket, Table table) {
        BucketProperties restored = TableBuckets.properties(bucket, table, false, buckets.replicas());
        return agree(buckets, keys, TableBuckets.prefixOf(bucket), present -> {
            if (buckets.properties(bucket).isRetired()) {
                throw ProblemKind.BUCKET_REFUSED.failed(
                        "the table " + table.name() + " in the bucket " + bucket + " was deleted",
                        "Restore with --skip " + table.name() + ", or create the table and add --return-deleted.");
            }
            // "present" is the bucket that has a table of this name now. The function returns the properties to store,
            // or null to change nothing because the table has been restored already.
            if (present == null) {
                return restored;
            }
            if (present.bucket().equals(bucket) && Objects.equals(present.table(), restored.table())) {
                return null;
            }
            throw ProblemKind.BUCKET_REFUSED.failed(
                    "the table " + table.name() + " already exists, in the bucket " + present.bucket(),
                    "Run gramme restore again: it restores into an existing table if that is compatible.");
        });
    }

    private static TableAgreement.Agreed agreed(TableAgreement.Outcome outcome) {
        return switch (outcome) {
            case TableAgreement.Agreed agreed -> agreed;
            case TableAgreement.Refused refused -> throw new IllegalArgumentException(refused.why());
            case TableAgreement.Failed failed
            when failed.mayHaveActed() ->
                throw Problem.of(ProblemKind.INDETERMINATE, failed.detail())
                        .withHint("Send the request again.")
                        .withOutcome(Problem.INDETERMINATE)
                        .toException();
            case TableAgreement.Failed failed ->
                throw ProblemReply.of(failed.failure(), failed.detail()).toException();
        };
    }
}
