package dev.gramme.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.ChangeList;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import dev.gramme.cli.TableFlag;
import dev.gramme.cli.kv.ShardReader.Page;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.changes.Position;
import dev.gramme.tools.rest.LeasedPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme watch}: delivers the change stream of a bucket or table. A stream has one or more shards, each with its
 * own order and its own position. A virtual thread long-polls each shard, while the main thread delivers the events and
 * then saves the positions ({@link PositionFile}, {@link LeasedPosition}). So after a crash an event may be repeated,
 * but is not skipped.
 */
@Command(
        name = "watch",
        description = {
            "Print the changes of a bucket or table as JSON lines, or pass them to a command or URL.",
            "The bucket needs a change stream: see 'gramme bucket set --changes'. While no node answers, the command"
                    + " waits."
        },
        exitCodeList = {
            "0:--count changes were printed, or the output was closed",
            "4:the bucket has no stream, the stream has ended or no longer has the position, no node answered at"
                    + " the start, the output can't be written, the --exec command or the --post handler failed,"
                    + " or another copy has taken over"
        })
public final class WatchCommand extends Subcommand {
    private static final String POSITIONS = "gramme-watches";

    @Mixin
    private ConnectionFlags connectionFlags = new ConnectionFlags();

    private final RestClient restClient = connectionFlags.newClient();

    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
    private String bucket = "";

    @Option(
            names = "--after",
            paramLabel = "POSITION",
            description = "Where to begin: now (the default), start for the changes of the last day, or the position"
                    + " of an event. With several shards, one position for each, separated by commas.")
    private String after = "now";

    @Option(
            names = "--resume",
            paramLabel = "FILE",
            description = "Save the position in this file, and resume from it if the file exists. After a crash, the"
                    + " last events may be printed again. An event counts once it is printed, so a failing reader of a pipe"
                    + " loses events: use --exec instead.")
    private @Nullable Path resume;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "Run this shell command for each event, with its JSON line on standard input. The position"
                    + " is saved only after the command has succeeded. If it fails, watch stops.")
    private @Nullable String command;

    @Option(names = "--count", paramLabel = "NUMBER", description = "Exit after this many changes.")
    private long count = Long.MAX_VALUE;

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Mixin
    private PostFlags post = new PostFlags();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Save the position in the cluster under this name. Of the commands with one name, one delivers"
                            + " and the others stand by. With --post and without --resume, the URL determines the default.")
    private @Nullable String name;

    @Option(names = "--restart", description = "Begin at --after even if a position is saved.")
    private boolean restart;

    private NamedBucket source = new NamedBucket("", null);
    private @Nullable LeasedPosition leased;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkFlags();
        source = tableFlag.forReading(bucket, restClient);
        bucket = source.bucket();
        if (name == null && resume == null && post.url != null) {
            // The URL may contain a secret.
            name = "post-"
                    + HexFormat.of().formatHex(Bytes.utf8(post.url).sha256().array(), 0, Long.BYTES);
        }
        leased = name == null
                ? null
                : LeasedPosition.acquire(restClient, POSITIONS, bucket + '/' + name, Retries.FOREVER);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            List<String> positions = firstPositions();
            save(positions);
            follow(new ExecutorCompletionService<>(readers), positions);
            return ExitStatus.OK;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            readers.shutdownNow();
            post.close();
            if (leased != null) {
                leased.release();
            }
        }
    }

    private void checkFlags() {
        require(
                PositionFile.isValid(bucket, after),
                "--after must be now, start, or the position of an event, not '" + after + "'");
        require(command == null || !command.isBlank(), "--exec needs a command");
        require(command == null || post.url == null, "Give --exec or --post, not both.");
        require(name == null || resume == null, "Give --name or --resume, not both.");
        require(name == null || !name.isBlank(), "--name must not be empty");
        String conflict = post.conflict();
        require(conflict == null, String.valueOf(conflict));
    }

    /** Keeps one request in flight for each shard, until {@code --count} is reached or the output is closed. */
    private void follow(CompletionService<Page> pages, List<String> positions)
            throws IOException, InterruptedException, ExecutionException {
        ShardReader reader = new ShardReader(restClient, source, post.url == null, adviceIfGone());
        for (int shard = 0; shard < positions.size(); shard++) {
            pages.submit(next(reader, shard, positions.get(shard)));
        }
        int openShards = positions.size();
        while (count > 0) {
            Future<Page> next = pages.poll(1, TimeUnit.SECONDS);
            checkLease();
            if (command == null && post.url == null && OutputPipe.hasLostReader()) {
                break;
            }
            if (next == null) {
                continue;
            }
            Page page = next.get();
            List<WatchedEvent> events = page.events().stream().limit(count).toList();
            count -= events.size();
            if (!deliver(events, page.shard(), positions) || count == 0) {
                break;
            }
            // A table's page may end with writes that changed nothing, and so have no events.
            if (!positions.set(page.shard(), page.next()).equals(page.next()) && events.isEmpty()) {
                save(positions);
            }
            if (!(page.end() instanceof String end)) {
                pages.submit(next(reader, page.shard(), page.next()));
            } else if (--openShards == 0) {
                throw new RestClient.RequestFailedException(end, false);
            }
        }
    }

    private static Callable<Page> next(ShardReader reader, int shard, String position) {
        return () -> reader.read(shard, position);
    }

    private String adviceIfGone() {
        if (resume != null) {
            return '\n' + new PositionFile(resume).advice("has this position");
        }
        return name == null
                ? ""
                : "\nTo begin anew with the changes of the last day, run once with --restart --after start";
    }

    private String savedOrGiven() throws IOException {
        if (leased != null) {
            String saved = restart ? "" : leased.read();
            if (!saved.isEmpty() && !PositionFile.isValid(bucket, saved)) {
                throw new IOException(
                        "the position of " + name + " in bucket " + POSITIONS + " is invalid" + adviceIfGone());
            }
            System.err.println(name + (saved.isEmpty() ? " begins at " + after : " continues at its saved position"));
            return saved.isEmpty() ? after : saved;
        }
        return resume == null || restart
                ? after
                : Objects.requireNonNullElse(new PositionFile(resume).read(bucket), after);
    }

    private List<String> firstPositions() throws IOException {
        String first = savedOrGiven();
        if (PositionFile.isKeyword(first)
                && source.table() instanceof Table table
                && table.streamView().isEmpty()) {
            throw new IOException(source.text() + " has no stream. Enable one with UpdateTable's StreamSpecification");
        }
        int shards = Objects.requireNonNullElse(restClient.bucket(bucket).shards(), 1);
        List<String> positions = new ArrayList<>(
                PositionFile.isKeyword(first) ? Collections.nCopies(shards, first) : List.of(first.split(",")));
        for (int shard = 0; shard < positions.size(); shard++) {
            if (PositionFile.isKeyword(positions.get(shard))) {
                JsonNode page = restClient.get(path(positions.get(shard)) + "&limit=0&shard=" + shard, JsonNode.class);
                positions.set(shard, page.path("next").asText());
            }
        }
        long covered = positions.stream()
                .map(each ->
                        Objects.requireNonNull(Position.parse(bucket, each)).shard())
                .distinct()
                .count();
        if (covered < shards) {
            reportMissingShards(positions.getFirst(), covered, shards);
        }
        return positions;
    }

    /** The user may choose some shards with --after. A position of an ended stream may also have fewer. */
    private void reportMissingShards(String position, long covered, int present) throws IOException {
        long shards = restClient
                .send(path(position) + "&limit=0", ShardReader.PATIENCE, get -> get)
                .headers()
                .firstValueAsLong(ChangeList.SHARDS_HEADER)
                .orElse(0);
        if (resume != null && covered < shards && PositionFile.isKeyword(after)) {
            throw new IOException(
                    new PositionFile(resume).advice("covers only " + covered + " of " + shards + " shards"));
        }
        if (covered != shards) {
            System.err.println("gramme: warning: following " + covered + " of " + present + " shards");
        }
    }

    private String path(String position) {
        return ShardReader.path(bucket, position);
    }

    /** Returns false if the output takes no more, as when a reader such as head has seen enough. */
    private boolean deliver(List<WatchedEvent> events, int shard, List<String> positions)
            throws IOException, InterruptedException {
        if (post.url != null) {
            postAll(events, shard, positions);
            return true;
        }
        for (WatchedEvent event : events) {
            checkLease();
            positions.set(shard, event.position());
            if (command == null) {
                write(event, System.out);
            } else {
                run(command, event);
                save(positions);
            }
        }
        if (System.out.checkError()) {
            return false;
        }
        if (command == null && !events.isEmpty()) {
            save(positions);
        }
        return true;
    }

    private void postAll(List<WatchedEvent> events, int shard, List<String> positions) throws IOException {
        for (int done = 0; done < events.size(); ) {
            try {
                done += post.deliverSome(source, events.subList(done, events.size()), this::checkLease);
            } catch (RestClient.RequestFailedException e) {
                positions.set(shard, events.get(done).position());
                throw new IOException(
                        e.getMessage() + "\nThe next run repeats the batch that begins with event "
                                + events.get(done).id() + ". To skip that event, run once with --restart --after "
                                + String.join(",", positions),
                        e);
            }
            positions.set(shard, events.get(done - 1).position());
            save(positions);
        }
    }

    private void checkLease() {
        if (leased != null) {
            leased.check();
        }
    }

    private static void write(WatchedEvent event, PrintStream out) {
        out.writeBytes(event.line().array());
        out.write('\n');
    }

    private void run(String script, WatchedEvent event) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // A command need not read its input, so only its exit status counts.
        try (PrintStream input = new PrintStream(shell.getOutputStream(), false, StandardCharsets.UTF_8)) {
            write(event, input);
        }
        int status = shell.waitFor();
        if (status != 0) {
            throw new IOException(
                    "the --exec command exited with status " + status + " for the event at " + event.position()
                            + (resume == null && name == null
                                    ? ". Use --resume to continue after a failure"
                                    : ". The next run repeats that event"));
        }
    }

    private void save(List<String> positions) throws IOException {
        if (resume != null) {
            new PositionFile(resume).save(positions);
        } else if (leased != null) {
            leased.save(String.join(",", positions));
        }
    }
}
