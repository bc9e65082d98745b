package dev.gramme.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.ChangeList;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.ProblemText;
import dev.gramme.cli.RestClient;
import dev.gramme.client.Attempts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme watch}: prints the stream of changes of a bucket. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = {
            "Print the changes of a bucket as they happen, one JSON object per line.",
            "The bucket needs a change stream: see 'gramme bucket set --changes'. While no node answers, the command"
                    + " waits."
        },
        exitCodeList = {
            "0:--count changes were printed, or the output was closed",
            "4:the bucket has no stream, the stream has ended or no longer has the position, or no node answered at"
                    + " the start"
        })
public final class WatchCommand implements Callable<Integer> {
    private static final int WAIT_SECONDS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(WAIT_SECONDS + 10);

    /** @param end what the node has said if the shard has ended; null otherwise */
    private record Page(
            int shard, List<WatchedEvent> events, @Nullable String end) {}

    @Mixin
    private RestClient restClient = new RestClient();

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
                    + " last events may be printed again.")
    private @Nullable Path resume;

    @Option(names = "--count", paramLabel = "NUMBER", description = "Exit after this many changes.")
    private long count = Long.MAX_VALUE;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> positions = firstPositions();
        save(positions);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            CompletionService<Page> pages = new ExecutorCompletionService<>(readers);
            for (int shard = 0; shard < positions.size(); shard++) {
                pages.submit(reader(shard, positions.get(shard)));
            }
            int openShards = positions.size();
            while (count > 0) {
                Page page = pages.take().get();
                if (page.end != null) {
                    if (--openShards == 0) {
                        throw new RestClient.RequestFailedException(page.end, false);
                    }
                    continue;
                }
                String last = print(page.events, positions.get(page.shard));
                if (System.out.checkError()) {
                    // The reader, such as head, has seen enough.
                    break;
                }
                if (!positions.set(page.shard, last).equals(last)) {
                    save(positions);
                }
                pages.submit(reader(page.shard, last));
            }
            return ExitStatus.OK;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            readers.shutdownNow();
        }
    }

    private List<String> firstPositions() throws IOException {
        String first = resume != null && Files.exists(resume)
                ? Files.readString(resume).strip()
                : after;
        Bucket properties = restClient.get("/v1/buckets/" + KeyArguments.encodeBucket(bucket), Bucket.class);
        List<String> positions = new ArrayList<>();
        if (first.equals("now") || first.equals("start")) {
            for (int shard = 0; shard < Objects.requireNonNullElse(properties.shards(), 1); shard++) {
                JsonNode page = restClient.get(path(first) + "&limit=0&shard=" + shard, JsonNode.class);
                positions.add(page.path("next").asText());
            }
        } else {
            positions.addAll(List.of(first.split(",", -1)));
        }
        if (properties.shards() != null && positions.size() < properties.shards()) {
            System.err.println(
                    "gramme: warning: following " + positions.size() + " of " + properties.shards() + " shards");
        }
        return positions;
    }

    private String path(String position) {
        return "/v1/changes/" + KeyArguments.encodeBucket(bucket) + "?values=json&after="
                + KeyArguments.encode(position);
    }

    /** Repeats a request as the Java client does, but without a deadline. */
    private Callable<Page> reader(int shard, String position) {
        return () -> {
            Attempts attempts = new Attempts(false, 0, 0);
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
                } catch (RestClient.RequestFailedException e) {
                    trouble = String.valueOf(e.getMessage());
                }
                if (!attempts.ended("", status, "", Duration.ofSeconds(1).toNanos())) {
                    throw new RestClient.RequestFailedException(trouble, false);
                }
                if (isFirst && !Thread.currentThread().isInterrupted()) {
                    System.err.println("gramme: warning: trying again: " + trouble);
                }
                Thread.sleep(Duration.ofNanos(attempts.pauseNanos(1, Math.random())));
            }
        };
    }

    /** Returns the position behind the last event that was printed. */
    private String print(List<WatchedEvent> events, String before) {
        String last = before;
        for (WatchedEvent event : events) {
            if (count-- > 0) {
                System.out.writeBytes(event.line().array());
                System.out.write('\n');
                last = event.position();
            }
        }
        return last;
    }

    private void save(List<String> positions) throws IOException {
        if (resume != null) {
            Path next = Files.writeString(
                    resume.resolveSibling(resume.getFileName() + ".new"), String.join(",", positions) + '\n');
            Files.move(next, resume, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
