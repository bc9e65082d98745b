package dev.gramme.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.ChangeList;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import dev.gramme.client.Attempts;
import dev.gramme.protocol.changes.Position;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
 * {@code gramme watch}: prints the change stream of a bucket. A stream has one or more shards, each with its own order
 * and its own position. A virtual thread long-polls each shard, while the main thread delivers the events and then
 * saves the positions ({@link PositionFile}). So after a crash an event may be repeated, but is not skipped.
 */
@Command(
        name = "watch",
        description = {
            "Print the changes of a bucket as they happen, one JSON object per line.",
            "The bucket needs a change stream: see 'gramme bucket set --changes'. While no node answers, the command"
                    + " waits."
        },
        exitCodeList = {
            "0:--count changes were printed, or the output was closed",
            "4:the bucket has no stream, the stream has ended or no longer has the position, no node answered at"
                    + " the start, the output can't be written, or the --exec command failed"
        })
public final class WatchCommand extends Subcommand {
    private static final int WAIT_SECONDS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(WAIT_SECONDS + 10);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** @param end what the node has said if the shard has ended; null otherwise */
    private record Page(
            int shard, List<WatchedEvent> events, @Nullable String end) {}

    @Mixin
    private ConnectionFlags connectionFlags = new ConnectionFlags();

    private final RestClient restClient = connectionFlags.newClient();

    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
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

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> positions = firstPositions();
        save(positions);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            follow(new ExecutorCompletionService<>(readers), positions);
            return ExitStatus.OK;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            readers.shutdownNow();
        }
    }

    /** Keeps one request in flight for each shard, until {@code --count} is reached or the output is closed. */
    private void follow(CompletionService<Page> pages, List<String> positions)
            throws IOException, InterruptedException, ExecutionException {
        for (int shard = 0; shard < positions.size(); shard++) {
            pages.submit(reader(shard, positions.get(shard)));
        }
        int openShards = positions.size();
        while (count > 0) {
            Future<Page> next = pages.poll(1, TimeUnit.SECONDS);
            if (command == null && OutputPipe.hasLostReader()) {
                break;
            }
            if (next == null) {
                continue;
            }
            Page page = next.get();
            if (page.end != null) {
                if (--openShards == 0) {
                    throw new RestClient.RequestFailedException(page.end, false);
                }
                continue;
            }
            List<WatchedEvent> events = page.events.stream().limit(count).toList();
            count -= events.size();
            if (!deliver(events, page.shard, positions)) {
                break;
            }
            pages.submit(reader(page.shard, positions.get(page.shard)));
        }
    }

    private List<String> firstPositions() throws IOException {
        require(
                PositionFile.isValid(bucket, after),
                "--after must be now, start, or the position of an event, not '" + after + "'");
        require(command == null || !command.isBlank(), "--exec needs a command");
        String saved = resume == null ? null : new PositionFile(resume).read(bucket);
        String first = saved == null ? after : saved;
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
                .send(path(position) + "&limit=0", PATIENCE, get -> get)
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
        return "/v1/changes/" + RestPaths.encodeBucket(bucket) + "?values=json&after=" + RestPaths.encode(position);
    }

    /** Repeats a request as the Java client does, but without a deadline. */
    private Callable<Page> reader(int shard, String position) {
        return () -> {
            Attempts attempts = new Attempts(/* isWrite= */ false, /* timeoutNanos= */ 0, /* nowNanos= */ 0);
            for (boolean isFirst = true; ; isFirst = false) {
                int status = Attempts.LOST;
                String trouble;
                try {
                    var response = restClient.send(path(position) + "&wait=" + WAIT_SECONDS, PATIENCE, get -> get);
                    status = response.statusCode();
                    if (status == 200) {
                        return new Page(shard, WatchedEvent.allIn(response.body()), null);
                    }
                    trouble = ProblemText.describe(response);
                    if (response.headers().firstValue(ChangeList.ENDED_HEADER).isPresent()) {
                        return new Page(shard, List.of(), trouble);
                    }
                    if (status == 410 && resume != null) {
                        trouble += '\n' + new PositionFile(resume).advice("has this position");
                    }
                } catch (RestClient.RequestFailedException e) {
                    trouble = String.valueOf(e.getMessage());
                }
                if (!attempts.ended(/* node= */ "", status, /* outcome= */ "", RETRY_AFTER.toNanos())) {
                    throw new RestClient.RequestFailedException(trouble, false);
                }
                if (isFirst && !Thread.currentThread().isInterrupted()) {
                    System.err.println("gramme: warning: trying again: " + trouble);
                }
                Thread.sleep(Duration.ofNanos(attempts.pauseNanos(1, Math.random())));
            }
        };
    }

    /** Returns false if the output takes no more, as when a reader such as head has seen enough. */
    private boolean deliver(List<WatchedEvent> events, int shard, List<String> positions)
            throws IOException, InterruptedException {
        for (WatchedEvent event : events) {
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
                            + (resume == null
                                    ? ". Use --resume to continue after a failure"
                                    : ". The next run repeats that event"));
        }
    }

    private void save(List<String> positions) throws IOException {
        if (resume != null) {
            new PositionFile(resume).save(positions);
        }
    }
}
