package dev.gramme.cli.bulk;

import dev.gramme.api.KeyList;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.Workers;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bucket from a running cluster for {@link ExportCommand}. A node splits the listing of the bucket into parts,
 * several threads page through these, and each page goes to {@link ExportLines}.
 */
final class Export {
    private static final int READERS = 4;
    /** More than readers, for the progress bar and so that all readers end at about the same time. */
    private static final int PARTS = 64;

    /** How long to retry a page that can't be read. */
    private static final Duration GIVE_UP = Duration.ofMinutes(1);

    private final String bucket;
    private final String query;
    private final RestClient restClient;
    private final ExportLines lines;
    private final ProgressLine progress;
    private final Queue<String> parts = new ConcurrentLinkedQueue<>();
    private final AtomicLong partsDone = new AtomicLong();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /** @param query of the listings, with its question mark */
    Export(String bucket, String query, RestClient restClient, ExportLines lines, ProgressLine progress) {
        this.bucket = bucket;
        this.query = query;
        this.restClient = restClient;
        this.lines = lines;
        this.progress = progress;
    }

    /**
     * Runs the export, and returns the error that stopped it, or null. {@code show} receives the share that is done.
     */
    @Nullable
    String run(DoubleConsumer show) throws InterruptedException {
        String path = "/v1/kv/" + RestPaths.encodeBucket(bucket) + query + "&parts=" + PARTS;
        parts.addAll(
                Objects.requireNonNullElse(restClient.get(path, KeyList.class).parts(), List.<String>of()));
        double all = Math.max(1, parts.size());
        Workers.run(READERS, Thread.ofPlatform(), this::read, () -> show.accept(partsDone.get() / all));
        return failure.get();
    }

    private void read() {
        try {
            for (String part = parts.poll(); part != null; part = parts.poll()) {
                for (String path = part; path != null && failure.get() == null; ) {
                    KeyList page = page(path);
                    lines.write(Objects.requireNonNullElse(page.keys(), List.of()));
                    path = page.next();
                }
                partsDone.incrementAndGet();
            }
        } catch (IOException | RuntimeException | Error e) {
            // Without this, an export that has run out of memory would look complete.
            failure.compareAndSet(null, e instanceof RestClient.RequestFailedException ? e.getMessage() : e.toString());
        }
    }

    /**
     * Fetches a page, with retries. These do no harm, because any node can serve any page, and a page is written only
     * when all of it has arrived.
     */
    private KeyList page(String path) {
        return Retries.within(GIVE_UP).reportingTo(this::waitFor).run(() -> restClient.get(path, KeyList.class));
    }

    private void waitFor(RestClient.RequestFailedException cause) {
        progress.waitingFor(
                cause.getMessage() + "\nThe export tries again for up to " + GIVE_UP.toSeconds() + " seconds.");
    }
}
