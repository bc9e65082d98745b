package dev.gramme.cli.bulk;

import dev.gramme.api.Bucket;
import dev.gramme.api.ExportResult;
import dev.gramme.cli.ArchiveFlags;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.backup.BackupChoice;
import dev.gramme.tools.backup.ReaderMarker;
import dev.gramme.tools.backup.StoredBackup;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.rest.BucketProbe;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.util.Comparator;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme export}: finds out whether the name is that of a bucket or of a DynamoDB table, and writes its values
 * as JSON lines. They come from the cluster ({@link Export}) or from a backup ({@link BackupExport}).
 */
@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Write all values of a bucket, or all items of a table, to a file or to standard output, for gramme import.",
            "Each line is a put in the format of POST /v1/batch, with the value's content type, metadata and expiry."
                    + " Each sibling has its own line. Deleted and expired values are omitted. The order of the keys"
                    + " may differ between runs. The first line also holds the bucket's non-default properties.",
            "If the name is that of a DynamoDB table and not of a bucket, each line is an item in DynamoDB JSON, for"
                    + " gramme import --table.",
            "With --from, the values are read from a backup and no node is contacted. Use this to recover values that"
                    + " were deleted or overwritten by mistake."
        },
        exitCodeList = {
            "0:all values were exported",
            "1:no such bucket or table; no file was written",
            "4:the export failed; no file was written"
        })
public final class ExportCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket or table.")
    private String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            defaultValue = ExportFile.STANDARD_OUTPUT,
            description =
                    "File or s3:// URL to write, compressed if it ends with .gz (default: standard output). It appears when the"
                            + " export is complete.")
    private Address file = new Address("");

    @Option(names = "--table", description = "Export the table of this name, even if a bucket has the same name.")
    private boolean isTable;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Export only keys that begin with this text, and their records.")
    private @Nullable String prefix;

    @Option(
            names = "--sloppy",
            description =
                    "Continue even if too few owners of some keys can be reached. Writes held only by fallbacks may"
                            + " then be missing.")
    private boolean sloppy;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Export from a backup in this directory or s3:// URL, which was given to 'gramme backup'.")
    private @Nullable Address backups;

    @Option(names = "--backup", paramLabel = "NAME", description = "Name of that backup (default: the newest).")
    private @Nullable String backup;

    @Mixin
    private ArchiveFlags archiveFlags = new ArchiveFlags();

    private final ProgressLine progress = new ProgressLine();
    /** Null for an export from the cluster. */
    private @Nullable StoredBackup saved;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(backup == null || backups != null, "--backup requires --from");
        require(
                backups != null || !archiveFlags.hasKey(),
                "--encryption-key-file is for reading a backup with --from. Exports are not encrypted");
        if (backups == null) {
            return export();
        }
        saved = new BackupChoice(archiveFlags.open(backups)).named(backup);
        saved.warnOfGaps();
        try (ReaderMarker marker = saved.markAsRead()) {
            int status = export();
            return saved.manifest().isComplete() ? status : ExitStatus.FAILED;
        }
    }

    private int export() throws IOException, InterruptedException {
        try (ExportFile out = ExportFile.open(file, archiveFlags.locations())) {
            if (!isTable && bucket.length() <= NamedBucket.MAX_BUCKET_CHARACTERS) {
                ExportedProperties properties = properties();
                ExportLines lines = new ExportLines(bucket, properties, null, out);
                // Buckets are not created, so one without values and properties is the same as none.
                if (write(bucket, lines, out) || !properties.isEmpty()) {
                    return complete("bucket", lines, out);
                }
            }
            NamedBucket found = table();
            if (found == null) {
                System.err.println("gramme: found no " + (isTable ? "" : "values in a bucket " + bucket + ", and no ")
                        + "table " + bucket + (saved == null ? "" : " in the backup") + ". Nothing was exported");
                return ExitStatus.NOT_FOUND;
            }
            ExportLines lines = new ExportLines(found.bucket(), ExportedProperties.none(), found.table(), out);
            write(found.bucket(), lines, out);
            return complete("table", lines, out);
        }
    }

    private ExportedProperties properties() {
        if (saved == null) {
            return ExportedProperties.of(restClient.bucket(bucket));
        }
        return saved.buckets().stream()
                .filter(each -> each.bucket().equals(bucket))
                .map(ExportedProperties::of)
                .findFirst()
                .orElseGet(ExportedProperties::none);
    }

    private @Nullable NamedBucket table() {
        if (saved != null) {
            return saved.buckets().stream()
                    .filter(each -> each.table() != null && each.bucket().startsWith(TableBuckets.prefix(bucket)))
                    .max(Comparator.comparing(Bucket::bucket))
                    .map(each ->
                            new NamedBucket(each.bucket(), Table.parse(each.bucket(), String.valueOf(each.table()))))
                    .filter(found -> found.table() != null)
                    .orElse(null);
        }
        try {
            return NamedBucket.ofTable(bucket, restClient);
        } catch (RestClient.RequestFailedException e) {
            if (isTable) {
                throw e;
            }
            System.err.println("gramme: warning: can't look for a table " + bucket + ": " + e.getMessage());
            return null;
        }
    }

    /** Writes the lines. Returns false if the bucket has no values at all, with any prefix. */
    private boolean write(String from, ExportLines lines, ExportFile out) throws IOException, InterruptedException {
        // On a terminal, the lines themselves show the progress.
        DoubleConsumer show =
                out.isFile() || System.console() == null ? share -> progress.show(lines.bar(share)) : share -> {};
        String wanted = prefix == null ? "" : prefix;
        if (saved != null) {
            try {
                return new BackupExport(wanted, lines).run(saved, from, show);
            } catch (IOException e) {
                throw new IOException(e.getMessage() + incomplete(out), e);
            }
        }
        String query = "?values=true&prefix=" + RestPaths.encode(wanted) + "&quorum=" + (sloppy ? "sloppy" : "strict");
        String failure = new Export(from, query, restClient, lines, progress).run(show);
        if (failure != null) {
            throw new IOException(failure + incomplete(out));
        }
        return lines.values() > 0
                || (!wanted.isEmpty() && BucketProbe.hasValues(from, restClient).orElse(true));
    }

    private static String incomplete(ExportFile out) {
        return "\nThe export is incomplete"
                + (out.isFile() ? ", so no file was written" : ": do not use what it has written");
    }

    private int complete(String kind, ExportLines lines, ExportFile out) throws IOException {
        out.complete();
        if (out.isFile()) {
            progress.end(lines.bar(1));
            output.print(
                    new ExportResult(bucket, file.toString(), lines.keys(), lines.values()),
                    lines.describe() + " of " + kind + " " + bucket + " in " + file + "\n");
        } else if (lines.values() == 0) {
            System.err.println(kind + " " + bucket + " has no values" + (prefix == null ? "" : " with this prefix"));
        }
        if (lines.notItems() > 0) {
            System.err.println(
                    "gramme: warning: left out " + Units.count(lines.notItems(), "value") + " without the table's key");
        }
        return ExitStatus.OK;
    }
}
