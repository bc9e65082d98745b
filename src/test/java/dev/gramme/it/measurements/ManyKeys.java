package dev.gramme.it.measurements;

import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Very many keys with small values. Every {@value #SIBLINGS_EVERY}th key has two siblings, written by two clients that
 * had not read it. The values follow from the key's number, so the test does not have to remember them.
 */
final class ManyKeys {
    private static final String BUCKET = "/v1/kv/many/";
    private static final int SIBLINGS_EVERY = 20;
    private static final int CONCURRENCY = 24;
    private static final int MAX_ATTEMPTS = 40;
    private static final int MAX_SHOWN = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

    private final int count;
    private final int valueBytes;

    ManyKeys(int count, int valueBytes) {
        this.count = count;
        this.valueBytes = valueBytes;
    }

    int count() {
        return count;
    }

    /** Returns the number of keys with siblings. */
    int withSiblings() {
        return Math.ceilDiv(count, SIBLINGS_EVERY);
    }

    /**
     * Writes all keys and their siblings.
     *
     * @throws AssertionError if a key can't be written, or if the time limit is exceeded
     */
    void write(List<TestNode> nodes, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        Queue<String> failed = each(nodes, (http, node, number) -> {
            if (System.nanoTime() > end) {
                return "only about " + number + " of " + count + " were written in " + limit;
            }
            String error = put(http, nodes, number, 1);
            return error == null && versions(number) > 1 ? put(http, nodes, number, 2) : error;
        });
        if (!failed.isEmpty()) {
            throw new AssertionError(failed.size() + " keys were not written, for example " + failed.peek());
        }
    }

    /** Reads every key, and returns the first few that lack a value or a sibling or have a wrong one. */
    List<String> findWrong(List<TestNode> nodes) throws InterruptedException {
        Queue<String> findWrong = each(nodes, (http, node, number) -> {
            HttpRequest.Builder get = request(node, number, "?r=2&quorum=strict");
            HttpResponse<String> answer = askInTurn(http, List.of(node), 0, get.GET());
            Set<String> wanted = new HashSet<>();
            for (int version = 1; version <= versions(number); version++) {
                wanted.add(value(number, version));
            }
            List<String> found = answer == null ? List.of() : Values.of(answer);
            return found.size() == wanted.size() && wanted.containsAll(found)
                    ? null
                    : "key " + number + " has " + found.size() + " values of " + wanted.size();
        });
        return findWrong.stream().limit(MAX_SHOWN).toList();
    }

    private static int versions(int number) {
        return number % SIBLINGS_EVERY == 0 ? 2 : 1;
    }

    private String value(int number, int version) {
        byte[] bytes = new byte[valueBytes];
        new Random(2L * number + version).nextBytes(bytes);
        return number + "#" + version + " " + TEXT.encodeToString(bytes).substring(0, valueBytes);
    }

    private static HttpRequest.Builder request(TestNode node, int number, String query) {
        return HttpRequest.newBuilder(URI.create(node.url() + BUCKET + number + query))
                .timeout(TIMEOUT);
    }

    private @Nullable String put(HttpClient http, List<TestNode> nodes, int number, int version)
            throws InterruptedException {
        HttpRequest.Builder put = request(nodes.getFirst(), number, "")
                .header("Idempotency-Key", number + "#" + version)
                .header("Content-Type", "text/plain")
                .PUT(HttpRequest.BodyPublishers.ofString(value(number, version)));
        HttpResponse<String> answer = askInTurn(http, nodes, number + version, put);
        return answer != null && answer.statusCode() == 204
                ? null
                : "key " + number + ": " + (answer == null ? "no answer" : answer.statusCode() + " " + answer.body());
    }

    /** Asks the nodes in turn, and returns the first response that needs no retry. */
    private @Nullable HttpResponse<String> askInTurn(
            HttpClient http, List<TestNode> nodes, int turn, HttpRequest.Builder request) throws InterruptedException {
        HttpResponse<String> last = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            TestNode node = nodes.get((turn + attempt) % nodes.size());
            URI uri = request.build().uri();
            String path = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
            try {
                last = http.send(
                        request.uri(URI.create(node.url() + path)).build(), HttpResponse.BodyHandlers.ofString());
                if (Retries.reason(last).isEmpty()) {
                    return last;
                }
            } catch (IOException failure) {
                last = null;
            }
            // Waits before a retry as a real client does. Real processes have no other clock.
            Thread.sleep(Retries.pauseMillis(attempt + 1));
        }
        return last;
    }

    private interface Step {
        /** Returns an error message, or null. */
        @Nullable
        String run(HttpClient http, TestNode node, int number) throws InterruptedException;
    }

    /** Runs the step for every key. Stops soon after so many failures that more would add nothing. */
    private Queue<String> each(List<TestNode> nodes, Step step) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        try (HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CONCURRENCY; i++) {
                threads.execute(() -> {
                    int number = next.getAndIncrement();
                    while (number < count && failed.size() < 10 * MAX_SHOWN) {
                        String error;
                        try {
                            error = step.run(http, nodes.get(number % nodes.size()), number);
                        } catch (InterruptedException stopped) {
                            Thread.currentThread().interrupt();
                            error = "interrupted";
                        } catch (RuntimeException | AssertionError findWrong) {
                            error = "key " + number + ": " + findWrong;
                        }
                        if (error != null) {
                            failed.add(error);
                        }
                        number = next.getAndIncrement();
                    }
                });
            }
        }
        return failed;
    }
}
