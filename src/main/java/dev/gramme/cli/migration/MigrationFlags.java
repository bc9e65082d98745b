package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.MigrationResult;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.LocationFlags;
import dev.gramme.cli.Output;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.rest.LeasedPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The picocli mixin for migrations, and the entry to this package. {@code gramme import} calls it to create a table, to
 * run a {@link Migration} if its input is a whole export of DynamoDB, and to run a {@link LiveMigration}.
 */
public final class MigrationFlags {
    @Option(
            names = "--create-from",
            paramLabel = "FILE",
            description = "With --table, create a missing table from this output of 'aws dynamodb describe-table'.")
    private @Nullable Path description;

    @Option(
            names = "--verify",
            description = "With --table and a whole export, write nothing, but compare the export with the table."
                    + " With --follow, compare both tables at the end.")
    private boolean verify;

    @Mixin
    private FollowFlags follow = new FollowFlags();

    /** Returns the folder of the whole export that an address names; null if it names a single file. */
    public static @Nullable Address exportAt(Address given, LocationFlags locations) throws IOException {
        if (given.fileName().matches("manifest-(summary|files)\\.json")) {
            return given.folder();
        }
        boolean isFolder = given.isInS3()
                ? given.fileName().isEmpty() || locations.open(given.folder()).find(given.fileName()) == null
                : Files.isDirectory(Path.of(given.text()));
        return isFolder ? given : null;
    }

    public boolean follows() {
        return follow.isGiven();
    }

    /** Returns what is wrong with the flags, or null. */
    public @Nullable String conflict(boolean isTable, boolean isWholeExport) {
        if (follows()) {
            return isTable ? follow.conflict() : "--follow needs --table";
        }
        if (verify && !isWholeExport) {
            return "--verify needs --table and the folder of a whole export, or --follow";
        }
        return description != null && (!isTable || verify)
                ? "--create-from needs --table, and can't be combined with --verify"
                : follow.conflict();
    }

    /** Creates the table if it is missing and the flags describe it. */
    public void create(String table, RestClient nodes, Duration giveUp) throws IOException {
        if ((description == null && !follows()) || NamedBucket.ofTable(table, nodes) != null) {
            return;
        }
        ObjectNode request = description == null
                ? TableDescription.toRequest(
                        follow.open(giveUp, laterWarning -> {}).describe().withObjectProperty(Table.DESCRIPTION), table)
                : TableDescription.toRequest(Input.of(new Address(description.toString()), new LocationFlags()), table);
        try {
            TableClient.at(nodes, table, () -> Retries.within(giveUp)).call("CreateTable", request);
            System.err.println("created table " + table + ", with only its keys, indexes and capacity");
        } catch (TableClient.RefusedException e) {
            // Another instance of the command may have been faster.
            if (!e.type().equals("ResourceInUseException")) {
                throw e;
            }
        }
    }

    /** @param folder of a whole export; null with {@code --follow} */
    public MigrationResult run(
            @Nullable Address folder,
            LocationFlags locations,
            NamedBucket target,
            RestClient nodes,
            Duration giveUp,
            boolean restarts)
            throws IOException, InterruptedException {
        Table table = Objects.requireNonNull(target.table());
        try {
            if (folder == null) {
                SourceTable source = follow.open(giveUp, warning -> System.err.println("gramme: warning: " + warning));
                try (LeasedPosition saved =
                        LeasedPosition.acquire(nodes, SavedPosition.BUCKET, target.bucket() + "/follow", giveUp)) {
                    return new LiveMigration(source, target, nodes, saved, giveUp).run(follow.finishes(), verify);
                }
            }
            TableClient client = TableClient.at(nodes, table.name(), () -> Retries.within(giveUp));
            Migration migration = new Migration(new TableExport(folder, locations), table, client);
            return verify
                    ? migration.verify()
                    : migration.apply(new SavedPosition(nodes, target.bucket(), giveUp), restarts);
        } catch (RequestFailedException e) {
            throw new IOException(e.getMessage() + "\nRun the same command again to continue", e);
        } catch (TableClient.RefusedException e) {
            throw new IOException(
                    e.getMessage() + "\nOnce that is corrected, run the same command again to continue", e);
        } catch (LiveCopy.UnsafeException | Refusal e) {
            throw new IOException("can't import into table " + table.name() + ": " + e.getMessage(), e);
        }
    }

    /** Prints a result, and returns the exit status. */
    public int report(MigrationResult result, Output output) {
        String records = Units.count(result.records(), "record");
        output.print(
                result,
                verify
                        ? "compared " + records + " with table " + result.table() + ": " + result.missing()
                                + " missing, " + result.different() + " different, " + result.extra() + " extra\n"
                        : "imported " + records + "; table " + result.table() + " has the state of " + result.asOf()
                                + "\n");
        return result.missing() + result.different() + result.extra() == 0 ? ExitStatus.OK : ExitStatus.PROBLEM_FOUND;
    }
}
