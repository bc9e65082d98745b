package dev.gramme.cli.bulk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.gramme.tls.BadCertificateException;
import dev.gramme.tools.Workers;
import dev.gramme.tools.input.ImportEntry;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.UnusableSettingException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The engine of {@code gramme import}. One thread reads the input, and adds an {@link EntryWrite} for each entry (a
 * row or object with a key and its values) to the {@link EntryQueue}. A few workers take batches from the queue, send
 * them, and hand each answer to its write, which is then done, has another operation to send, or is retried.
 *
 * <p>The first entry that can't be written stops the import: it starts no more requests and waits for those in flight.
 * An entry that can't be read stops it too, once the entries before it are written.
 */
final class Import {
    private static final int REQUEST_TIMEOUT = 408;
    private static final int URI_TOO_LONG = 414;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int UNAVAILABLE = 503;
    /** The problems that concern one value, such as text in a bucket of JSON documents. */
    private static final Pattern BAD_VALUE = Pattern.compile(
            "urn:gramme:problem:(?:bad-body|bad-header|expiry-passed|unsupported-type|change-refused|too-many-siblings)");

    private final ValidEntries entries;
    private final Function<ImportEntry, EntryWrite> newWrite;
    private final OperationBatches batches;
    private final Duration giveUp;
    private final ImportProgress progress;
    private final EntryQueue queue;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /**
     * @param newWrite makes the write of an entry
     * @param giveUp how long to try each entry
     * @param concurrency the most entries in flight
     */
    Import(
            ValidEntries entries,
            OperationBatches batches,
            Function<ImportEntry, EntryWrite> newWrite,
            Duration giveUp,
            int concurrency,
            ImportProgress progress) {
        this.entries = entries;
        this.batches = batches;
        this.newWrite = newWrite;
        this.giveUp = giveUp;
        this.progress = progress;
        this.queue = new EntryQueue(giveUp.toNanos(), concurrency);
    }

    /** Runs the import, and returns the error that stopped it, or null. */
    @Nullable
    String run(Runnable show) throws InterruptedException {
        // This thread is never joined, because it may block on its input forever.
        Thread.ofPlatform().daemon().name("gramme-import-reader").start(this::read);
        Workers.run(EntryQueue.BATCHES_AT_ONCE, Thread.ofPlatform(), this::work, show);
        return failure.get();
    }

    /** Stops the import. Other threads may call it. */
    void stop(String reason) {
        failure.compareAndSet(null, reason);
        queue.stop();
    }

    private void work() {
        try {
            for (List<EntryQueue.Entry> batch = queue.take(); !batch.isEmpty(); batch = queue.take()) {
                send(batch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stop("interrupted");
        } catch (UnusableSettingException | BadCertificateException e) {
            stop(String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            stop(e.toString());
        }
    }

    /** Reads up to the end, or up to an entry that can't be read. */
    private void read() {
        try {
            boolean isGoingOn = true;
            for (ImportEntry input = entries.next(); input != null && isGoingOn; input = entries.next()) {
                // Entries that an interrupted run has finished are not written again, but still count for finding
                // repeated keys.
                if (input.number() > progress.done()) {
                    EntryWrite write = newWrite.apply(input);
                    if (write.isExpired()) {
                        progress.expired(input.number());
                    } else {
                        isGoingOn = queue.add(write);
                    }
                } else {
                    progress.repeated().add(input);
                }
            }
        } catch (IOException | RestClient.RequestFailedException e) {
            // The queue is not stopped, so the entries before this one are still written.
            failure.compareAndSet(null, String.valueOf(e.getMessage()));
        } catch (InterruptedException | RuntimeException | Error e) {
            // Without this, an import that has run out of memory would look complete.
            stop(e.toString());
        } finally {
            queue.end();
        }
    }

    private void send(List<EntryQueue.Entry> batch) throws InterruptedException {
        List<JsonNode> answers;
        String noAnswer = "";
        try {
            answers = batches.send(batch.stream().map(entry -> entry.write).toList());
        } catch (RestClient.RequestFailedException e) {
            // An empty answer has the status 0, which leads to a retry.
            answers = Collections.nCopies(batch.size(), MissingNode.getInstance());
            noAnswer = String.valueOf(e.getMessage());
        }
        boolean isOverloaded = false;
        for (int i = 0; i < batch.size(); i++) {
            int status = EntryWrite.status(answers.get(i));
            isOverloaded |= status == TOO_MANY_REQUESTS || status == UNAVAILABLE;
            answered(batch.get(i), answers.get(i), noAnswer);
        }
        queue.adapt(isOverloaded);
    }

    /** @param noAnswer why there is no answer; empty if there is one */
    private void answered(EntryQueue.Entry entry, JsonNode answer, String noAnswer) {
        switch (entry.write.answered(answer)) {
            case NEXT -> queue.sendNext(entry);
            case DONE -> {
                progress.done(entry.write);
                queue.done(entry);
            }
            case FAILED -> {
                int status = EntryWrite.status(answer);
                String problem = noAnswer.isEmpty() ? ProblemText.describe(answer.path("problem"), status) : noAnswer;
                if (isRefusal(status, entry.write)) {
                    refused(entry, answer, problem);
                } else {
                    retry(entry, problem);
                }
            }
        }
    }

    private void retry(EntryQueue.Entry entry, String problem) {
        entry.write.repeats();
        if (queue.retry(entry)) {
            progress.retried();
        } else {
            stop("record " + entry.write.entry().number() + " could not be written within " + giveUp.toSeconds()
                    + " s: " + problem);
        }
    }

    private void refused(EntryQueue.Entry entry, JsonNode answer, String problem) {
        ImportEntry input = entry.write.entry();
        String message = "record " + input.number() + " (line " + input.line() + ") was refused: " + problem;
        int status = EntryWrite.status(answer);
        // Only a refusal that is due to this entry's key or value may be skipped. Any other would affect every entry.
        boolean isBadEntry = status == OperationBatches.TOO_LARGE
                || status == URI_TOO_LONG
                || BAD_VALUE
                        .matcher(answer.path("problem").path("type").asText())
                        .matches();
        // Skipping succeeds only with --skip-bad-rows.
        if (isBadEntry && entries.skip(message)) {
            progress.skipped(input.number());
            queue.done(entry);
        } else {
            stop(message + (isBadEntry ? "\nTo skip such records, add --skip-bad-rows" : ""));
        }
    }

    /**
     * Whether an error is permanent. Most 4xx statuses are, except for a timeout, a rate limit, and a get that did not
     * fit into the answer because other gets in the batch found large values.
     */
    private static boolean isRefusal(int status, EntryWrite write) {
        return status / 100 == 4
                && status != REQUEST_TIMEOUT
                && status != TOO_MANY_REQUESTS
                && !(status == OperationBatches.TOO_LARGE && write.isReading());
    }
}
