package dev.gramme.cli.bulk;

import dev.gramme.api.ExportResult;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.ProgressLine;
import dev.gramme.cli.backup.BackedUpBucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme export}: writes the values of a bucket as JSON lines, which {@code gramme import} reads back. */
@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Write all values of a bucket to a file or to standard output, for gramme import.",
            "Each line is a put as POST /v1/batch takes it, with the value's type, metadata and end. Siblings have a"
                    + " line each. Deleted and expired values are left out. The order of the keys may differ each time.",
            "With --from the values come from a backup, and no node is asked. So values that were deleted or"
                    + " overwritten by mistake can be imported again."
        },
        exitCodeList = {"0:all values were exported", "4:the export failed, and there is no file"})
public final class ExportCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    private String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            defaultValue = ExportFile.STANDARD_OUTPUT,
            description =
                    "File to write, compressed if it ends with .gz (default: standard output). It appears when the"
                            + " export is complete.")
    private String file = "";

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Export only keys that begin with this text, and their records.")
    private @Nullable String prefix;

    @Option(
            names = "--sloppy",
            description =
                    "Go on if too few owners of some keys can be reached. Writes that only their fallbacks have may"
                            + " then be missing.")
    private boolean sloppy;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Export from a backup in this directory, which was given to 'gramme backup'.")
    private @Nullable Path backups;

    @Option(names = "--backup", paramLabel = "NAME", description = "Name of that backup (default: the newest).")
    private @Nullable String backup;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (backup != null && backups == null) {
            System.err.println("gramme: --backup requires --from");
            return ExitStatus.USAGE;
        }
        try (ExportFile out = ExportFile.open(file)) {
            ExportLines lines = new ExportLines(bucket, out);
            // On a terminal, the lines themselves show the progress.
            ProgressLine line = new ProgressLine();
            String failure = run(lines, out.isFile() || System.console() == null ? line::show : bar -> {});
            if (failure != null) {
                System.err.println("gramme: " + failure + "\nThe export is incomplete"
                        + (out.isFile() ? ", so there is no file" : ": do not use what it has written"));
                return ExitStatus.FAILED;
            }
            out.complete();
            if (out.isFile()) {
                line.end(lines.bar(1));
                output.print(
                        new ExportResult(bucket, file, lines.keys(), lines.values()),
                        lines.describe() + " of bucket " + bucket + " in " + file + "\n");
            }
            return ExitStatus.OK;
        }
    }

    /** Writes the lines, and returns the error that stopped it, or null. */
    private @Nullable String run(ExportLines lines, Consumer<String> show) throws IOException, InterruptedException {
        String wanted = prefix == null ? "" : prefix;
        if (backups != null) {
            BackupExport export = new BackupExport(BackedUpBucket.open(backups, backup, bucket), wanted, lines);
            try {
                export.run(() -> show.accept(export.bar()));
                return null;
            } catch (IOException e) {
                return e.getMessage();
            }
        }
        String query = "?values=true&prefix=" + KeyArguments.encode(wanted) + (sloppy ? "" : "&quorum=strict");
        Export export = new Export(bucket, query, restClient, lines);
        return export.run(() -> show.accept(export.bar()));
    }
}
