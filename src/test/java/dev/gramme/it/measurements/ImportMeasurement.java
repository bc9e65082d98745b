package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.figures.Medians;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code gramme import} with single puts of new keys. Each round has one import, and one period of single puts
 * with each number of requests in flight, so that other load on the machine affects all alike. The client of both runs
 * in the test's process.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=ImportMeasurement failsafe:integration-test</pre>
 *
 * <p>The table is printed and written to {@code target/figures/import.md}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.import.rows}: rows of each import (200,000)
 *   <li>{@code gramme.import.rounds}: number of rounds, after one to warm up (5)
 *   <li>{@code gramme.import.seconds}: seconds of single puts, for each number of requests (5)
 *   <li>{@code gramme.import.java}: flags of the nodes' JVM, separated by spaces
 * </ul>
 */
class ImportMeasurement {
    private static final int ROWS = Integer.getInteger("gramme.import.rows", 200_000);
    private static final int ROUNDS = Integer.getInteger("gramme.import.rounds", 5);
    private static final int SECONDS = Integer.getInteger("gramme.import.seconds", 5);
    /** An import sends four batches at once, and so has four connections. */
    private static final List<Integer> IN_FLIGHT = List.of(1, 4, 32, 128);

    private static final String VALUE = "v".repeat(100);
    private static final Program.Build NODES = new Program.Build(
            Program.own().jar(),
            System.getProperty("gramme.import.java", "-Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:-UsePerfData"));

    @TempDir
    private Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void measure_an_import_and_single_puts_in_turn() throws Exception {
        Path file = directory.resolve("rows.csv");
        try (var rows = Files.newBufferedWriter(file)) {
            for (int i = 0; i < ROWS; i++) {
                rows.write("row-" + i + "," + VALUE + "\n");
            }
        }
        List<Double> imports = new ArrayList<>();
        Map<Integer, List<Double>> singles = new TreeMap<>();
        Path data = Files.createDirectory(directory.resolve("nodes"));
        try (TestCluster cluster = TestCluster.start(NODES, data, id -> Place.onLoopback(), 3)) {
            Members.awaitAllUp(cluster);
            for (int round = 0; round <= ROUNDS; round++) {
                double imported = importRows(cluster, file, "import-" + round);
                if (round > 0) {
                    imports.add(imported);
                }
                for (int inFlight : IN_FLIGHT) {
                    double put = put(cluster, "put-" + round + "-" + inFlight, inFlight);
                    if (round > 0) {
                        singles.computeIfAbsent(inFlight, n -> new ArrayList<>())
                                .add(put);
                    }
                }
            }
        }
        Figures.show("import", table(imports, singles));
    }

    /** Returns the rows per second. */
    private static double importRows(TestCluster cluster, Path file, String bucket) {
        String urls = cluster.nodes().stream().map(TestNode::url).collect(Collectors.joining(","));
        long start = System.nanoTime();
        Terminal.Run run = Terminal.run("import", file.toString(), "--bucket", bucket, "-u", urls);
        assertThat(run.status()).as(run.err()).isZero();
        return ROWS * 1e9 / (System.nanoTime() - start);
    }

    /** Returns the acknowledged puts per second. */
    private double put(TestCluster cluster, String bucket, int inFlight) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        AtomicInteger acknowledged = new AtomicInteger();
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(SECONDS);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < inFlight; i++) {
                threads.execute(() -> {
                    while (System.nanoTime() < end) {
                        int row = next.getAndIncrement();
                        TestNode node = cluster.node(1 + row % cluster.nodes().size());
                        acknowledged.addAndGet(isPut(node.url() + "/v1/kv/" + bucket + "/row-" + row) ? 1 : 0);
                    }
                });
            }
        }
        return acknowledged.get() * 1e9 / (System.nanoTime() - start);
    }

    private boolean isPut(String url) {
        HttpRequest put = HttpRequest.newBuilder(URI.create(url))
                .PUT(HttpRequest.BodyPublishers.ofString(VALUE))
                .build();
        try {
            return http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode() == 204;
        } catch (IOException refused) {
            return false;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static String table(List<Double> imports, Map<Integer, List<Double>> singles) {
        StringBuilder table = new StringBuilder(String.format(
                Locale.ROOT,
                "3 nodes, values of %d bytes, %d rounds of %,d imported rows%n%n| | rows per second | import in"
                        + " comparison |%n|---|---|---|%n| `gramme import` | %,.0f | |%n",
                VALUE.length(),
                ROUNDS,
                ROWS,
                median(imports)));
        singles.forEach((inFlight, rates) -> {
            double[] ratios = new double[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                ratios[round] = imports.get(round) / rates.get(round);
            }
            table.append(String.format(
                    Locale.ROOT,
                    "| single puts, %d at once | %,.0f | %.1f times |%n",
                    inFlight,
                    median(rates),
                    Medians.of(ratios)));
        });
        return table.toString();
    }

    private static double median(List<Double> values) {
        return Medians.of(values.stream().mapToDouble(Double::doubleValue).toArray());
    }
}
