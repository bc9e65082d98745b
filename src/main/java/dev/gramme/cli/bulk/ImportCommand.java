package dev.gramme.cli.bulk;

import dev.gramme.api.ImportResult;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KnownKey;
import dev.gramme.cli.ProgressLine;
import dev.gramme.cli.RequestFlags;
import dev.gramme.cli.Units;
import dev.gramme.cli.bulk.RecordWrite.OtherValues;
import dev.gramme.cli.input.ImportRecord;
import dev.gramme.cli.input.Input;
import dev.gramme.cli.input.InputLayout;
import dev.gramme.cli.input.RecordReader;
import dev.gramme.cli.input.TableItems;
import dev.gramme.cli.input.Text;
import dev.gramme.cli.input.WrongEncodingException;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code gramme import}: writes the records of a file or a stream. */
@Command(
        name = "import",
        customSynopsis = "gramme import (--bucket=BUCKET | --table=TABLE) [OPTIONS] FILE",
        sortOptions = false,
        description = {
            "Write the records of a file or of standard input.",
            "The input has one key per line, a table of keys and values, or JSON objects with a key and a value. Each"
                    + " record replaces the value of its key; equal values are left alone. If several records have the"
                    + " same key, the last one wins.",
            "With --key-field, the input is any table with a header, or any JSON objects such as those of mongoexport."
                    + " Each row or object is stored as one JSON value.",
            "Rows with a sort key are stored beneath their key, in a bucket that has records. They replace each other"
                    + " only if their sort keys are the same too.",
            "The output of gramme export is read back exactly. A key that has other values by now keeps them. An empty bucket gets the properties of the exported one.",
            "Each record is retried until it is acknowledged. To continue an interrupted import, run the same command"
                    + " again."
        },
        exitCodeList = {"0:every record was acknowledged", "4:the import has stopped; the same command continues it"})
public final class ImportCommand extends ClientCommand {
    private static final int MAX_CONCURRENCY = 8_192;
    private static final int IDENTITY_BYTES = 12;
    private static final int MAX_SKIPPED_SHOWN = 10;
    /** Some of the first records may have been skipped, or deleted long ago. */
    private static final int MAX_FIRST_KEYS = 10;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to import, or '-' for standard input.")
    private String file = "";

    @Mixin
    private RequestFlags flags = new RequestFlags();

    @Mixin
    private ImportTarget importTarget = new ImportTarget();

    @Mixin
    private InputFormatFlags formatFlags = new InputFormatFlags();

    @Option(
            names = "--skip-bad-rows",
            description =
                    "Skip records that are invalid or too large, or whose values the bucket refuses, and report them.")
    private boolean skipBadRows;

    @Option(
            names = "--keep-siblings",
            description =
                    "Write without reading first. A value that a key already has stays, as a sibling of the new one.")
    private boolean keepSiblings;

    @Option(names = "--overwrite", description = "Let the values of an export replace those that their keys have now.")
    private boolean overwrite;

    @Option(
            names = "--keep-properties",
            description =
                    "Do not give an empty bucket the properties that an export names, such as strong consistency.")
    private boolean keepProperties;

    @Option(
            names = "--concurrency",
            paramLabel = "NUMBER",
            defaultValue = "2000",
            description = "Number of records to write at once, in a few requests (default: ${DEFAULT-VALUE}).")
    private int concurrency;

    @Option(
            names = "--give-up",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "Seconds to retry a record before the import stops (default: ${DEFAULT-VALUE}).")
    private int giveUpSeconds;

    @Option(
            names = "--progress-file",
            paramLabel = "FILE",
            description =
                    "File for the progress of the import.%nDefault: FILE.gramme-import,%nor if that can't be written,"
                            + " a file in the user's state directory.")
    private @Nullable Path progressFile;

    @Option(
            names = "--restart",
            description = "Start with the first record, even if an interrupted import could be continued.")
    private boolean restart;

    private final List<FullName> firstKeys = new ArrayList<>();
    private String bucket = "";
    private @Nullable Table table;
    private boolean hasSeenProperties;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY || giveUpSeconds < 0) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--concurrency must be from 1 to " + MAX_CONCURRENCY + ", and --give-up at least 0");
        }
        String conflict = formatFlags.conflict(importTarget.isTable());
        if (conflict != null) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), conflict);
        }
        ImportTarget.Found found = importTarget.find(restClient);
        bucket = found.bucket();
        table = found.table();
        restClient.addresses();
        Input input = Input.of(file);
        Path path = input.isStream() ? null : input.path();
        SortKeyChecks checks = new SortKeyChecks(restClient, bucket);
        Long total = path == null ? null : count(input, checks);
        // Without --overwrite, records before an interruption may have left other values as they were. So an
        // import with it continues only one with it. All others continue any: starting over could write equal
        // siblings.
        String overwrites = forExports() == OtherValues.REPLACED ? "0" : "";
        ImportProgress progress =
                new ImportProgress(path == null ? "" : identity(path) + overwrites, restClient.urls());
        if (path != null) {
            chooseProgressFile(progress, path);
        }
        if (progress.done() > 0
                && !firstKeys.isEmpty()
                && firstKeys.stream().noneMatch(key -> KnownKey.isKnown(restClient, bucket, key, true))) {
            System.err.println("the first records are not in bucket " + bucket + ", so the import starts over");
            progress.startOver();
        }
        if (progress.done() > 0) {
            System.err.println("continuing after record " + progress.done());
        }
        try (Text text = Text.open(input, formatFlags.charset())) {
            ValidRecords records = new ValidRecords(
                    read(text, input, checks, System.err::println), skipBadRows ? printSkipped() : null);
            OperationBatches batches = new OperationBatches(restClient, flags.query(), flags.patience());
            NewKeys newKeys = newKeys(progress, total);
            RecordWrite.Target target = target(progress);
            Import run = new Import(
                    records,
                    batches,
                    record -> new RecordWrite(
                            record, target, newKeys.add(record.name().joined().array()), Instant.now()),
                    Duration.ofSeconds(giveUpSeconds),
                    concurrency,
                    progress);
            String failure = run(run, progress, total);
            return failure == null ? done(progress, records, input) : stopped(progress, failure);
        }
    }

    /** @param tell receives a sentence if it is not obvious how the text is read */
    private RecordReader read(Text text, Input input, SortKeyChecks checks, Consumer<String> tell) throws IOException {
        if (table != null) {
            return TableItems.reader(text, table);
        }
        InputLayout layout = InputLayout.of(text, input.name(), formatFlags.options());
        if (!layout.description().isEmpty()) {
            tell.accept("reading " + input.name() + " as " + layout.description());
        }
        RecordReader reader = formatFlags.read(text, layout, checks);
        if (!keepProperties && !hasSeenProperties && formatFlags.options().fields() == null) {
            hasSeenProperties = true;
            ExportedProperties.in(text.head()).applyTo(bucket, restClient);
        }
        return reader;
    }

    private int done(ImportProgress progress, ValidRecords records, Input input) throws IOException {
        progress.deleteFile();
        if (records.blankRows() > 0) {
            System.err.println(Units.count(records.blankRows(), "blank row was", "blank rows were") + " skipped");
        }
        if (!records.fieldsLeftOut().isEmpty()) {
            System.err.println(
                    "fields without a meaning here were left out: " + String.join(", ", records.fieldsLeftOut()));
        }
        if (records.skippedRecords() > 0) {
            System.err.println(Units.count(records.skippedRecords(), "record was", "records were") + " skipped");
        }
        if (progress.expired() > 0) {
            System.err.println(Units.count(progress.expired(), "record has", "records have") + " expired already");
        }
        if (progress.skippedBefore() > 0) {
            System.err.println(Units.count(progress.skippedBefore(), "record was", "records were")
                    + " left out before the interruption: expired, too large, or with other values at the key");
        }
        if (progress.keptOthers() > 0) {
            System.err.println(Units.count(progress.keptOthers(), "key has", "keys have")
                    + " other values now, which stay. To replace them,"
                    + " import again with --overwrite");
        }
        System.err.print(progress.repeated().describe(!keepSiblings));
        ImportResult result = new ImportResult(
                bucket,
                Math.max(0, progress.acknowledged() - progress.repeated().count()),
                progress.foundEqual(),
                records.skippedRecords(),
                progress.keptOthers(),
                progress.expired(),
                progress.repeated().count());
        if (progress.acknowledged() + progress.keptOthers() + progress.expired() == 0) {
            boolean empty = records.blankRows() + records.skippedRecords() + progress.done() == 0;
            System.err.println(input.name() + (empty ? " is empty" : " contains no records") + ": nothing was written");
            output.print(result);
            return empty ? ExitStatus.OK : ExitStatus.FAILED;
        }
        if (progress.foundEqual() > 0) {
            System.err.println(
                    Units.count(progress.foundEqual(), "record was", "records were") + " already up to date");
        }
        output.print(result, Units.count(result.records(), "record is", "records are") + " in bucket " + bucket + "\n");
        return ExitStatus.OK;
    }

    private static int stopped(ImportProgress progress, String failure) {
        System.err.println("gramme: " + failure);
        saveAndExplain(progress);
        return ExitStatus.FAILED;
    }

    private @Nullable String run(Import task, ImportProgress progress, @Nullable Long total)
            throws InterruptedException {
        // On Ctrl-C, saves the progress and prints where the import will resume.
        Thread interrupted = new Thread(
                () -> {
                    task.stop("interrupted");
                    saveAndExplain(progress);
                },
                "gramme-import-stop");
        Runtime.getRuntime().addShutdownHook(interrupted);
        ProgressLine line = new ProgressLine();
        String failure = task.run(() -> line.show(progress.bar(total)));
        line.end(progress.bar(total));
        try {
            Runtime.getRuntime().removeShutdownHook(interrupted);
        } catch (IllegalStateException shuttingDown) {
            // The hook prints the rest, and the process ends after it.
            interrupted.join();
        }
        return failure;
    }

    private static void saveAndExplain(ImportProgress progress) {
        String startOver =
                "Run the same command again to start over; records that are already written stay as they are";
        try {
            progress.save();
            System.err.println(
                    progress.canResume()
                            ? "Run the same command again to continue after record " + progress.done()
                            : startOver);
        } catch (IOException e) {
            System.err.println("gramme: can't save the progress: " + e.getMessage() + "\n" + startOver);
        }
    }

    /**
     * Chooses the progress file. One that the user names must be writable; without a default one the import goes on.
     */
    private void chooseProgressFile(ImportProgress progress, Path path) throws IOException {
        List<Path> places =
                progressFile == null ? ProgressFiles.of(path, identity(path), System::getenv) : List.of(progressFile);
        if (restart) {
            progress.ignoreEarlierRuns();
        }
        IOException error = progress.useFirstWritable(places);
        if (error != null && progressFile != null) {
            throw error;
        }
        if (error != null) {
            System.err.println("gramme: warning: can't save the progress (" + error
                    + "). If the import is interrupted, it has to start over. Choose another file with"
                    + " --progress-file");
        }
    }

    private RecordWrite.Target target(ImportProgress progress) {
        return new RecordWrite.Target(
                bucket, progress.importId(), forExports(), keepSiblings ? OtherValues.JOINED : OtherValues.REPLACED);
    }

    /** Whether the values of an export replace other values of their keys, join them, or leave them. */
    private OtherValues forExports() {
        return keepSiblings ? OtherValues.JOINED : overwrite ? OtherValues.REPLACED : OtherValues.KEPT;
    }

    private NewKeys newKeys(ImportProgress progress, @Nullable Long total) {
        boolean isWorthwhile = total == null || total >= NewKeys.WORTHWHILE_RECORDS;
        return isWorthwhile && progress.done() == 0 && !keepSiblings ? NewKeys.in(bucket, restClient) : NewKeys.none();
    }

    private static Consumer<String> printSkipped() {
        int[] reported = {0};
        return problem -> {
            if (reported[0]++ < MAX_SKIPPED_SHOWN) {
                System.err.println("skipped: " + problem);
            }
        };
    }

    /**
     * Counts the records for the progress bar, and finds text that can't be decoded, or sort keys that the bucket can't
     * take, before anything is written. The count ends at a record that can't be read; the import reports it when
     * it gets there.
     */
    private long count(Input input, SortKeyChecks checks) throws IOException {
        long total = 0;
        Instant now = Instant.now();
        try (Text text = Text.open(input, formatFlags.charset())) {
            ValidRecords records =
                    new ValidRecords(read(text, input, checks, unsaid -> {}), skipBadRows ? ignored -> {} : null);
            for (ImportRecord record = next(records); record != null; record = next(records)) {
                total++;
                if (firstKeys.size() < MAX_FIRST_KEYS
                        && record.values().stream().anyMatch(value -> !value.isExpired(now))) {
                    firstKeys.add(record.name());
                }
            }
        }
        return total;
    }

    private static @Nullable ImportRecord next(ValidRecords records) throws IOException {
        try {
            return records.next();
        } catch (WrongEncodingException | SortKeyChecks.NoRecordsException e) {
            throw e;
        } catch (IOException reportedLater) {
            return null;
        }
    }

    /** Identifies the import: the file's path, size and modification time, the format and the bucket. */
    private String identity(Path path) throws IOException {
        String text = path.toAbsolutePath() + "\n" + Files.size(path) + "\n" + Files.getLastModifiedTime(path) + "\n"
                + formatFlags + "\n" + bucket;
        byte[] digest = ImportRecord.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, IDENTITY_BYTES);
    }
}
