package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.figures.Medians;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares requests for documents that merge themselves with those for plain values. A cluster of three nodes serves
 * blocks of either kind in turn, and the one that begins alternates, so that other load on the machine affects both
 * alike.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=DocumentMeasurement failsafe:integration-test</pre>
 *
 * <p>The table is printed and written to {@code target/figures/documents.md}. System properties: {@code
 * gramme.documents.requests}, the requests in each block (10,000), {@code gramme.documents.pairs}, the number of
 * pairs (10), and {@code gramme.documents.only}, the beginning of the name of a comparison.
 */
class DocumentMeasurement {
    private static final int REQUESTS = Integer.getInteger("gramme.documents.requests", 10_000);
    private static final int PAIRS = Integer.getInteger("gramme.documents.pairs", 10);
    private static final String ONLY = System.getProperty("gramme.documents.only", "");
    private static final int CONCURRENCY = 48;
    private static final int ELEMENTS = 1_000;
    /**
     * So many documents and values take turns, unless a measurement is about one key. A document remembers the changes
     * of the last hour, so few of them would soon be larger than the values.
     */
    private static final int KEYS = 1_000;

    private static final String JSON = "application/json";

    @TempDir
    private Path directory;

    /** A comparison. The functions return the request with a number to a node. */
    private record Comparison(
            String name, IntFunction<HttpRequest.Builder> document, IntFunction<HttpRequest.Builder> plain) {}

    @Test
    void compare_documents_with_plain_values() throws Exception {
        String large = IntStream.range(0, ELEMENTS)
                .mapToObj(i -> "\"element-" + i + '"')
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
        List<Comparison> comparisons = List.of(
                new Comparison(
                        "increment one counter, put one key",
                        i -> patch("documents/counter", "{\"increment\":{\"/visits\":1}}"),
                        i -> put("values/counter", String.valueOf(i))),
                new Comparison(
                        "read " + ELEMENTS + " elements",
                        i -> request("documents/large-" + i % KEYS).GET(),
                        i -> request("values/large-" + i % KEYS).GET()),
                new Comparison(
                        "add one to " + ELEMENTS + " elements, put as many bytes",
                        i -> patch("documents/large-" + i % KEYS, "{\"add\":{\"/items\":[\"new-" + i + "\"]}}"),
                        i -> put("values/large-" + i % KEYS, large)));
        StringBuilder table =
                new StringBuilder("| requests | documents/s | plain values/s | ratio |\n|---|---|---|---|\n");
        try (TestCluster cluster = TestCluster.start(Program.own(), directory, id -> Place.onLoopback(), 3);
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Members.awaitAllUp(cluster);
            setPolicy(cluster, "documents", "merge");
            setPolicy(cluster, "values", "last-write-wins");
            for (int i = 0; i < KEYS; i++) {
                fill(http, cluster, put("documents/large-" + i, large));
                fill(http, cluster, put("values/large-" + i, large));
            }
            for (Comparison comparison : comparisons) {
                if (comparison.name().startsWith(ONLY)) {
                    table.append(compare(http, cluster, comparison));
                }
            }
        }
        Figures.show("documents", table.toString());
    }

    /** Nodes that have just started may be slow, so this writes one key at a time until it succeeds. */
    private static void fill(HttpClient http, TestCluster cluster, HttpRequest.Builder put) {
        Awaitility.await("a first value").atMost(Duration.ofSeconds(30)).until(() -> {
            Queue<String> failures = new ConcurrentLinkedQueue<>();
            send(http, cluster.node(1).url(), put, failures);
            return failures.isEmpty();
        });
    }

    private static void setPolicy(TestCluster cluster, String bucket, String policy) {
        String properties = "{\"conflictPolicy\":\"" + policy + "\"}";
        assertThat(cluster.node(1)
                        .put("/v1/buckets/" + bucket, properties, "Content-Type", JSON)
                        .statusCode())
                .isEqualTo(200);
    }

    private static String compare(HttpClient http, TestCluster cluster, Comparison comparison)
            throws InterruptedException {
        List<Double> documents = new ArrayList<>();
        List<Double> plain = new ArrayList<>();
        for (int pair = -2; pair < PAIRS; pair++) {
            boolean isDocumentFirst = pair % 2 == 0;
            double first =
                    seconds(http, cluster, REQUESTS, isDocumentFirst ? comparison.document() : comparison.plain());
            double second =
                    seconds(http, cluster, REQUESTS, isDocumentFirst ? comparison.plain() : comparison.document());
            if (pair >= 0) { // The first two only warm up the code.
                documents.add(isDocumentFirst ? first : second);
                plain.add(isDocumentFirst ? second : first);
            }
        }
        double[] ratios = IntStream.range(0, PAIRS)
                .mapToDouble(i -> plain.get(i) / documents.get(i))
                .toArray();
        return String.format(
                Locale.ROOT,
                "| %s | %,.0f | %,.0f | %.2f (%.2f to %.2f) |%n",
                comparison.name(),
                REQUESTS / median(documents),
                REQUESTS / median(plain),
                Medians.of(ratios),
                Arrays.stream(ratios).min().orElseThrow(),
                Arrays.stream(ratios).max().orElseThrow());
    }

    private static double median(List<Double> seconds) {
        return Medians.of(seconds.stream().mapToDouble(Double::doubleValue).toArray());
    }

    private static HttpRequest.Builder request(String key) {
        return HttpRequest.newBuilder(URI.create("http://node/v1/kv/" + key));
    }

    private static HttpRequest.Builder put(String key, String value) {
        return request(key).header("Content-Type", JSON).PUT(BodyPublishers.ofString(value));
    }

    private static HttpRequest.Builder patch(String key, String change) {
        return request(key).header("Content-Type", JSON).method("PATCH", BodyPublishers.ofString(change));
    }

    /** Sends so many requests to all nodes in turn, and returns how long that took. */
    private static double seconds(
            HttpClient http, TestCluster cluster, int count, IntFunction<HttpRequest.Builder> requests)
            throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        long start = System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CONCURRENCY; i++) {
                threads.execute(() -> {
                    for (int at = next.getAndIncrement(); at < count; at = next.getAndIncrement()) {
                        String node = cluster.node(1 + at % 3).url();
                        send(http, node, requests.apply(at), failures);
                    }
                });
            }
        }
        assertThat(failures).as("failed requests").isEmpty();
        return (System.nanoTime() - start) / 1e9;
    }

    private static void send(HttpClient http, String node, HttpRequest.Builder request, Queue<String> failures) {
        try {
            String path = request.build().uri().getPath();
            HttpRequest toNode = request.uri(URI.create(node + path)).build();
            HttpResponse<String> answer = http.send(toNode, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() / 100 != 2) {
                failures.add(answer.body());
            }
        } catch (IOException refused) {
            failures.add(String.valueOf(refused));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
