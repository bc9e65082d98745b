package dev.gramme.cli.bulk;

import dev.gramme.cli.NoTableFlag;
import dev.gramme.cli.migration.MigrationFlags;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The picocli mixin for {@code --bucket} and {@code --table}, which say where an import writes. */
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

    @Mixin
    private NoTableFlag noTable = new NoTableFlag();

    boolean isTable() {
        return table != null;
    }

    NamedBucket find(RestClient nodes, MigrationFlags migration, Duration giveUp) throws IOException {
        if (bucket != null && table == null) {
            noTable.check(bucket, nodes, "Use --table instead of --bucket");
            return new NamedBucket(bucket, null);
        }
        if (bucket != null || table == null) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    bucket == null
                            ? "Missing required option: '--bucket=BUCKET'"
                            : "Give --bucket or --table, not both.");
        }
        migration.create(table, nodes, giveUp);
        NamedBucket found = NamedBucket.ofTable(table, nodes);
        if (found == null) {
            throw new IOException("there is no table " + table
                    + ". Create it first, with the key and the indexes that it has in DynamoDB, or add --create-from");
        }
        return found;
    }
}
