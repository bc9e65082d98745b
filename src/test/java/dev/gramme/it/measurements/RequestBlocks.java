package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.figures.Medians;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Compares two kinds of request at three nodes. It sends blocks of either kind in turn, and the one that begins
 * alternates, so that other load on the machine affects both alike.
 */
final class RequestBlocks implements AutoCloseable {
    private static final int CONCURRENCY = 48;
    private static final int WARM_UP_PAIRS = 2;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TestCluster cluster;
    private final int requests;
    private final int pairs;
    private final Runnable settle;

    /**
     * @param requests in each block
     * @param settle waits for what the nodes still do after a block; that counts too
     */
    RequestBlocks(TestCluster cluster, int requests, int pairs, Runnable settle) {
        this.cluster = cluster;
        this.requests = requests;
        this.pairs = pairs;
        this.settle = settle;
    }

    /** Begins a request to any node. */
    static HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://node" + path));
    }

    static HttpRequest.Builder putJson(String path, String value) {
        return to(path).header("Content-Type", "application/json").PUT(BodyPublishers.ofString(value));
    }

    /** Nodes that have just started may be slow, so this repeats the request until it succeeds. */
    void prepare(HttpRequest.Builder request) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(failure(cluster.node(1), request)).isEmpty());
    }

    /**
     * Returns a row with both rates, and the ratio of the first to the second. The functions get the number of the
     * request, which goes on from block to block.
     */
    String compare(String name, IntFunction<HttpRequest.Builder> one, IntFunction<HttpRequest.Builder> other) {
        double[] ofOne = new double[pairs];
        double[] ofOther = new double[pairs];
        for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
            int from = (pair + WARM_UP_PAIRS) * requests;
            boolean isOneFirst = pair % 2 == 0;
            double first = seconds(from, isOneFirst ? one : other);
            double second = seconds(from, isOneFirst ? other : one);
            if (pair >= 0) {
                ofOne[pair] = isOneFirst ? first : second;
                ofOther[pair] = isOneFirst ? second : first;
            }
        }
        double[] ratios = IntStream.range(0, pairs)
                .mapToDouble(i -> ofOther[i] / ofOne[i])
                .sorted()
                .toArray();
        return String.format(
                Locale.ROOT,
                "| %s | %,.0f | %,.0f | %.2f (%.2f to %.2f) |%n",
                name,
                requests / Medians.of(ofOne),
                requests / Medians.of(ofOther),
                Medians.of(ratios),
                ratios[0],
                ratios[pairs - 1]);
    }

    /** Sends a block to all nodes in turn, and returns how long that took. */
    private double seconds(int from, IntFunction<HttpRequest.Builder> kind) {
        AtomicInteger next = new AtomicInteger(from);
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        long start = System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CONCURRENCY; i++) {
                threads.execute(() -> {
                    for (int at = next.getAndIncrement(); at < from + requests; at = next.getAndIncrement()) {
                        failure(cluster.node(1 + at % 3), kind.apply(at)).ifPresent(failures::add);
                    }
                });
            }
        }
        settle.run();
        assertThat(failures).as("failed requests").isEmpty();
        return (System.nanoTime() - start) / 1e9;
    }

    private Optional<String> failure(TestNode node, HttpRequest.Builder request) {
        try {
            HttpRequest toNode = request.uri(
                            URI.create(node.url() + request.build().uri().getPath()))
                    .build();
            HttpResponse<String> answer = http.send(toNode, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() / 100 == 2 ? Optional.empty() : Optional.of(answer.body());
        } catch (IOException | InterruptedException refused) {
            return Optional.of(String.valueOf(refused));
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
