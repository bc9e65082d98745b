package dev.gramme.cli.capacity;

import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.Retries;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Generates the data for {@link Measurements}: puts or deletes the keys {@code key-0}, {@code key-1} and so on, in
 * batches over several connections. {@code gramme bench} uses the same names, so it can read them.
 */
final class NumberedKeys {
    static final String BUCKET = "capacity";
    private static final int OPERATIONS = 500;
    private static final int CONNECTIONS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    /** In each answer to an operation that succeeded. */
    private static final String SUCCESS = "\"status\":204";

    private final RestClient client;
    private final int valueBytes;
    private final IntConsumer progress;
    private final AtomicLong sent = new AtomicLong();

    /**
     * @param client its nodes take turns
     * @param progress is told how many operations have ended
     */
    NumberedKeys(RestClient client, int valueBytes, IntConsumer progress) {
        this.client = client;
        this.valueBytes = valueBytes;
        this.progress = progress;
    }

    /** Puts the keys from 0 to {@code count - 1}. */
    void put(int count) throws InterruptedException {
        run(count, 1, number -> operation("put", number) + ",\"text\":\"" + value(number) + "\"}");
    }

    /** Deletes every second key. */
    void deleteHalf(int count) throws InterruptedException {
        run(count, 2, number -> operation("delete", number) + "}");
    }

    private StringBuilder value(int number) {
        StringBuilder value = new StringBuilder(valueBytes);
        SplittableRandom random = new SplittableRandom(number);
        for (int i = 0; i < valueBytes; i++) {
            value.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return value;
    }

    /** Returns the beginning of a JSON object. */
    private static String operation(String name, int number) {
        return "{\"op\":\"" + name + "\",\"bucket\":\"" + BUCKET + "\",\"key\":\"key-" + number + '"';
    }

    private void run(int count, int step, IntFunction<String> operation) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        Callable<Boolean> connection = () -> {
            for (int first = next.getAndAdd(OPERATIONS * step);
                    first < count;
                    first = next.getAndAdd(OPERATIONS * step)) {
                int end = Math.min(count, first + OPERATIONS * step);
                List<String> batch = IntStream.iterate(first, n -> n < end, n -> n + step)
                        .mapToObj(operation)
                        .toList();
                send(batch);
                progress.accept(done.addAndGet(batch.size()));
            }
            return true;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> ended : threads.invokeAll(Collections.nCopies(CONNECTIONS, connection))) {
                ended.get();
            }
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof RequestFailedException refused
                    ? refused
                    : new IllegalStateException("a batch failed", failure.getCause());
        }
    }

    private void send(List<String> operations) {
        byte[] bytes = ("[" + String.join(",", operations) + "]").getBytes(StandardCharsets.UTF_8);
        Retries.within(TIMEOUT).run(() -> {
            HttpResponse<byte[]> response = post(bytes);
            if (successes(response) < operations.size()) {
                throw new RequestFailedException(
                        "the node keeps refusing writes: " + ProblemText.describe(response), false);
            }
            return response;
        });
    }

    private HttpResponse<byte[]> post(byte[] body) {
        return client.send(
                        "/v1/batch",
                        sent.getAndIncrement(),
                        TIMEOUT,
                        request -> request.header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body)))
                .response();
    }

    private static int successes(HttpResponse<byte[]> response) {
        String answers = new String(response.body(), StandardCharsets.ISO_8859_1);
        int found = 0;
        for (int at = answers.indexOf(SUCCESS); at >= 0; at = answers.indexOf(SUCCESS, at + 1)) {
            found++;
        }
        return found;
    }
}
