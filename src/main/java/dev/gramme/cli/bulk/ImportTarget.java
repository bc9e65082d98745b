package dev.gramme.cli.bulk;

import dev.gramme.api.BucketList;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The picocli mixin for {@code --bucket} and {@code --table}, which say where an import writes. A DynamoDB table is
 * stored in a bucket with a generated name, which this class looks up.
 */
final class ImportTarget {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--bucket", paramLabel = "BUCKET", description = "Bucket to write to.")
    private @Nullable String bucket;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description =
                    "DynamoDB table to write to. The input must come from a DynamoDB export or from gramme export.")
    private @Nullable String table;

    /** @param table null if the import is into a plain bucket */
    record Found(String bucket, @Nullable Table table) {}

    String tableName() {
        return Objects.requireNonNull(table);
    }

    boolean isTable() {
        return table != null;
    }

    Found find(RestClient nodes) throws IOException {
        if (bucket != null && table == null) {
            return new Found(bucket, null);
        }
        if (bucket != null || table == null) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    bucket == null
                            ? "Missing required option: '--bucket=BUCKET'"
                            : "Give --bucket or --table, not both.");
        }
        Found found = table(table, nodes);
        if (found == null) {
            throw new IOException("there is no table " + table
                    + ". Create it first, with the key and the indexes that it has in DynamoDB, or add --create-from");
        }
        return found;
    }

    /**
     * Finds a table's bucket; null if there is no such table. Each creation of a table makes a bucket with the same
     * prefix and a higher number, so the last one with a table definition counts.
     */
    static @Nullable Found table(String table, RestClient nodes) {
        String prefix = TableBuckets.prefix(table);
        List<BucketList.BucketSize> following = nodes.get(
                        "/v1/buckets?after=" + RestPaths.encodeBucket(prefix), BucketList.class)
                .buckets();
        for (BucketList.BucketSize each : following.reversed()) {
            String definition = each.bucket().startsWith(prefix)
                    ? nodes.bucket(each.bucket()).table()
                    : null;
            if (definition != null) {
                return new Found(each.bucket(), Table.parse(each.bucket(), definition));
            }
        }
        return null;
    }
}
