package dev.gramme.it.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Stops a node and watches its readiness, as a load balancer does. Once the node is not ready, clients no longer use
 * it.
 *
 * @param exit the exit status of the process
 * @param took the time from SIGTERM to the end of the process
 * @param readiness how often each status was seen
 * @param connectionClose how many of the responses asked the client to close the connection
 */
public record Draining(int exit, Duration took, SortedMap<Integer, Integer> readiness, int connectionClose) {
    private static final long PAUSE_MILLIS = 50;

    public static Draining of(TestCluster cluster, TestNode node) throws InterruptedException {
        SortedMap<Integer, Integer> readiness = new TreeMap<>();
        int closes = 0;
        try (HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(1))
                .build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + "/q/health/ready"))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            long start = System.nanoTime();
            node.terminate();
            while (node.runs()) {
                try {
                    HttpResponse<Void> response = client.send(request, HttpResponse.BodyHandlers.discarding());
                    readiness.merge(response.statusCode(), 1, Integer::sum);
                    closes += response.headers()
                                    .firstValue("Connection")
                                    .filter("close"::equalsIgnoreCase)
                                    .isPresent()
                            ? 1
                            : 0;
                } catch (IOException e) {
                    readiness.merge(0, 1, Integer::sum);
                }
                if (readiness.keySet().stream().anyMatch(status -> status != 200)) {
                    cluster.forget(node);
                }
                // Polls as often as a load balancer would. The length of the pause decides nothing.
                Thread.sleep(PAUSE_MILLIS);
            }
            return new Draining(node.awaitEnd(), Duration.ofNanos(System.nanoTime() - start), readiness, closes);
        }
    }
}
