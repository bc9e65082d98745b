package dev.gramme.it.measurements;

import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestNode;
import dev.gramme.model.ring.Key;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many values of the same size, each written once, to give a node data to hold. The values are random, so that
 * compression can't shrink them.
 */
final class BulkValues {
    static final String BUCKET = "bulk";

    private static final int WRITERS = 12;
    private static final int MAX_ATTEMPTS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final int count;
    private final int bytes;
    private final byte[] randomBytes;

    /** @param bytes the size of each value */
    BulkValues(int count, int bytes) {
        this.count = count;
        this.bytes = bytes;
        this.randomBytes = new byte[2 * bytes];
        new Random(count).nextBytes(randomBytes);
    }

    int count() {
        return count;
    }

    long totalBytes() {
        return (long) count * bytes;
    }

    /** Returns the size of all values whose keys belong to these partitions. */
    long bytesIn(SortedSet<Integer> partitions, int ofPartitions) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            if (partitions.contains(Key.of(BUCKET, name(i)).token().partition(ofPartitions))) {
                sum += bytes;
            }
        }
        return sum;
    }

    /**
     * Writes all values.
     *
     * @throws AssertionError if a value can't be written, or if the time limit is exceeded
     */
    void write(List<TestNode> nodes, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        AtomicInteger next = new AtomicInteger();
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        try (HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            for (int writer = 0; writer < WRITERS; writer++) {
                threads.execute(() -> {
                    for (int i = next.getAndIncrement(); i < count && failed.isEmpty(); i = next.getAndIncrement()) {
                        String error = System.nanoTime() > end
                                ? "only " + i + " of " + count + " were written in " + limit
                                : write(http, nodes, i);
                        if (!error.isEmpty()) {
                            failed.add(error);
                        }
                    }
                });
            }
        }
        if (!failed.isEmpty()) {
            throw new AssertionError(failed.peek());
        }
    }

    private String write(HttpClient http, List<TestNode> nodes, int number) {
        String lastError = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            TestNode node = nodes.get((number + attempt) % nodes.size());
            HttpRequest put = HttpRequest.newBuilder(URI.create(node.url() + "/v1/kv/" + BUCKET + "/" + name(number)))
                    .timeout(TIMEOUT)
                    .header("Idempotency-Key", name(number))
                    .PUT(HttpRequest.BodyPublishers.ofByteArray(value(number)))
                    .build();
            try {
                HttpResponse<String> answer = http.send(put, HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 204) {
                    return "";
                }
                lastError = answer.statusCode() + " " + answer.body();
                // Waits before a retry as a real client does. Real processes have no other clock.
                Thread.sleep(Retries.pauseMillis(attempt + 1));
            } catch (IOException failure) {
                lastError = failure.toString();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return "stopped";
            }
        }
        return name(number) + " could not be written: " + lastError;
    }

    /** Reads {@code sample} values, evenly chosen, and returns how many are wrong. */
    int countWrong(List<TestNode> nodes, int sample) throws InterruptedException {
        int countWrong = 0;
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < sample; i++) {
                int number = (int) ((long) count * i / sample);
                countWrong += isAsWritten(http, nodes.get(i % nodes.size()), number, "?r=2&quorum=strict") ? 0 : 1;
            }
        }
        return countWrong;
    }

    /**
     * Counts the values in these partitions that {@code owner} does not have. The reads are answered by this owner
     * alone.
     *
     * @param asked counts the values that were read
     */
    int countMissing(TestNode owner, SortedSet<Integer> partitions, int ofPartitions, AtomicInteger asked)
            throws InterruptedException {
        int missing = 0;
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < count; i++) {
                if (partitions.contains(Key.of(BUCKET, name(i)).token().partition(ofPartitions))) {
                    asked.incrementAndGet();
                    missing += isAsWritten(http, owner, i, "?r=1&quorum=strict") ? 0 : 1;
                }
            }
        }
        return missing;
    }

    private boolean isAsWritten(HttpClient http, TestNode node, int number, String query) throws InterruptedException {
        URI uri = URI.create(node.url() + "/v1/kv/" + BUCKET + "/" + name(number) + query);
        try {
            HttpResponse<byte[]> answer = http.send(
                    HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofByteArray());
            return answer.statusCode() == 200 && Arrays.equals(answer.body(), value(number));
        } catch (IOException failure) {
            throw new AssertionError("a value could not be read", failure);
        }
    }

    private static String name(int number) {
        return "value-" + number;
    }

    private byte[] value(int number) {
        int from = (int) ((long) number * 7919 % bytes);
        byte[] value = Arrays.copyOfRange(randomBytes, from, from + bytes);
        byte[] name = name(number).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        System.arraycopy(name, 0, value, 0, Math.min(name.length, bytes));
        return value;
    }
}
