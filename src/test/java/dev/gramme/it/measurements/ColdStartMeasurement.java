package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts new clusters of three nodes, and puts each under full load as soon as its nodes are ready. Cold nodes pause
 * and suspect each other, and no request may fail for that. The clients never retry. Start it by hand, after {@code mvn
 * package -DskipTests}:
 *
 * <pre>mvn -Dit.test=ColdStartMeasurement -Dgramme.cold.starts=20 failsafe:integration-test</pre>
 */
class ColdStartMeasurement {
    private static final int STARTS = Integer.getInteger("gramme.cold.starts", 20);
    private static final int CLIENTS = Integer.getInteger("gramme.cold.clients", 64);
    private static final int PUTS_PER_CLIENT = Integer.getInteger("gramme.cold.puts", 50);
    private static final int PUTS_PER_GET = 5;
    /** Shorter than the time for which {@link TestNode} waits. */
    private static final String QUERY = "?timeout=" + Integer.getInteger("gramme.cold.timeout", 14_000);

    private static final String VALUE = "x".repeat(1_024);

    @TempDir
    private Path directory;

    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);

    @Test
    void no_request_fails_after_a_cold_start() {
        StringBuilder table = new StringBuilder("| start | ready after s | load for s | puts | failed requests"
                + " | slowest in s |\n|---|---|---|---|---|---|\n");
        List<String> allFailures = new ArrayList<>();
        for (int start = 1; start <= STARTS; start++) {
            String row = "| " + start + measureStart(directory.resolve("start-" + start));
            System.out.print(row);
            table.append(row);
            allFailures.addAll(failures);
            failures.clear();
        }
        allFailures.stream().distinct().forEach(failure -> table.append('\n').append(failure));
        Figures.show("cold-starts", table.toString());
        assertThat(allFailures.size()).as("failed requests").isZero();
    }

    private String measureStart(Path data) {
        data.toFile().mkdirs();
        long begun = System.nanoTime();
        try (TestCluster cluster = TestCluster.start(data, 3)) {
            long ready = System.nanoTime();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int client = 0; client < CLIENTS; client++) {
                    TestNode node = cluster.node(1 + client % 3);
                    String prefix = "/v1/kv/cold/" + client + "-";
                    threads.execute(() -> runClient(node, prefix));
                }
            }
            return String.format(
                    Locale.ROOT,
                    " | %.1f | %.1f | %d | %d | %.1f |%n",
                    seconds(ready - begun),
                    seconds(System.nanoTime() - ready),
                    CLIENTS * PUTS_PER_CLIENT,
                    failures.size(),
                    seconds(slowestNanos.getThenReset()));
        }
    }

    private void runClient(TestNode node, String prefix) {
        for (int i = 0; i < PUTS_PER_CLIENT; i++) {
            String path = prefix + i + QUERY;
            expect(204, () -> node.put(path, VALUE));
            if (i % PUTS_PER_GET == 0) {
                expect(200, () -> node.get(path));
            }
        }
    }

    private void expect(int status, Supplier<HttpResponse<String>> request) {
        long begun = System.nanoTime();
        try {
            HttpResponse<String> response = request.get();
            if (response.statusCode() != status) {
                failures.add(response.request().method() + " " + response.statusCode() + " " + response.body());
            }
        } catch (UncheckedIOException e) {
            failures.add(e.toString());
        }
        slowestNanos.accumulate(System.nanoTime() - begun);
    }

    private static double seconds(long nanos) {
        return (double) nanos / TimeUnit.SECONDS.toNanos(1);
    }
}
