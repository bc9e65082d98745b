package dev.gramme.cli.migration;

import dev.gramme.api.MigrationResult;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.LocationFlags;
import dev.gramme.cli.Output;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Units;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The picocli mixin for {@code --create-from} and {@code --verify}, and the entry to this package. {@code gramme
 * import} calls it to create a table, and to run a {@link Migration} if its input is a whole export of DynamoDB.
 */
public final class MigrationFlags {
    @Option(
            names = "--create-from",
            paramLabel = "FILE",
            description = "With --table, create a missing table from this output of 'aws dynamodb describe-table'.")
    private @Nullable Path description;

    @Option(
            names = "--verify",
            description = "With --table and a whole export, write nothing, but compare the export with the table.")
    private boolean verify;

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

    public boolean verifies() {
        return verify;
    }

    public boolean creates() {
        return description != null;
    }

    public void create(String table, RestClient nodes, Duration giveUp) throws IOException {
        Input file = Input.of(new Address(String.valueOf(description)), new LocationFlags());
        new TableClient(nodes, table, giveUp).call("CreateTable", TableDescription.toRequest(file, table));
        System.err.println("created table " + table + ", with only its keys, indexes and capacity");
    }

    /** @param bucket of the table */
    public MigrationResult run(
            Address folder,
            LocationFlags locations,
            Table table,
            String bucket,
            RestClient nodes,
            Duration giveUp,
            boolean restarts)
            throws IOException, InterruptedException {
        TableClient client = new TableClient(nodes, table.name(), giveUp);
        Migration migration = new Migration(new TableExport(folder, locations), table, client);
        return verify ? migration.verify() : migration.apply(new SavedPosition(client, bucket), restarts);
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
