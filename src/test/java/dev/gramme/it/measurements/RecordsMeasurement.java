package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures pages of 100 records in one node that holds many small keys and one large key. The three kinds of page take
 * turns. Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=RecordsMeasurement '-Dgramme.it.java=-Xmx512m -XX:+UseG1GC' failsafe:integration-test</pre>
 *
 * <p>{@code gramme.records.keys} is the number of small keys (100,000), each with 100 records of 100 bytes. The large
 * key has a tenth as many records as all of them.
 */
class RecordsMeasurement {
    private static final int KEYS = Integer.getInteger("gramme.records.keys", 100_000);
    private static final int PAGE = 100;
    private static final int LARGE = KEYS * PAGE / 10;
    private static final int BATCH = 1_000;
    private static final int ROUNDS = 3_000;

    @TempDir
    private Path directory;

    private final Random random = new Random(1);

    @Test
    void measure_pages_of_small_keys_and_of_a_large_one() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, "--replicas", "1")) {
            TestNode node = cluster.node(1);
            Members.awaitComplete(cluster);
            assertThat(node.put("/v1/buckets/b", "{\"records\":true}", "Content-Type", "application/json")
                            .statusCode())
                    .isEqualTo(200);
            long began = System.nanoTime();
            fill(node, KEYS * PAGE, number -> "k" + number / PAGE, number -> number % PAGE);
            fill(node, LARGE, number -> "large", number -> number);
            double perSecond = (KEYS * PAGE + LARGE) / ((System.nanoTime() - began) / 1e9);
            Map<String, Supplier<String>> pages = new LinkedHashMap<>();
            pages.put("a small key", () -> "k" + random.nextInt(KEYS) + "/?");
            pages.put("the large key, from anywhere", () -> "large/?from=" + sort(random.nextInt(LARGE - PAGE)) + "&");
            pages.put(
                    "the same backwards",
                    () -> "large/?reverse=true&to=" + sort(PAGE + random.nextInt(LARGE - PAGE)) + "&");
            pages.put("its newest records", () -> "large/?reverse=true&");
            table(node, pages);
            Figures.show(
                    "records",
                    "%,d records in %,d keys and %,d in one, written at %,.0f a second%n%n%s"
                            .formatted(KEYS * PAGE, KEYS, LARGE, perSecond, table(node, pages)));
        }
    }

    private static String sort(int number) {
        return String.valueOf(1_000_000_000 + number);
    }

    private static void fill(TestNode node, int records, IntFunction<String> key, IntUnaryOperator sort)
            throws InterruptedException, ExecutionException {
        AtomicInteger next = new AtomicInteger();
        Callable<Void> writer = () -> {
            Random values = new Random(next.get());
            byte[] value = new byte[100];
            for (int first = next.getAndAdd(BATCH); first < records; first = next.getAndAdd(BATCH)) {
                StringBuilder lines = new StringBuilder();
                for (int number = first; number < first + BATCH; number++) {
                    values.nextBytes(value);
                    lines.append("{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"").append(key.apply(number));
                    lines.append("\",\"sort\":\"").append(sort(sort.applyAsInt(number)));
                    lines.append("\",\"base64\":\"")
                            .append(Base64.getEncoder().encodeToString(value))
                            .append("\"}\n");
                }
                // A node that has stalled refuses the batches that waited.
                Awaitility.await()
                        .pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .atMost(Duration.ofMinutes(2))
                        .untilAsserted(() -> assertThat(node.post("/v1/batch?timeout=60000", lines.toString())
                                        .body())
                                .doesNotContain("problem"));
            }
            return null;
        };
        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> each : writers.invokeAll(Collections.nCopies(3, writer))) {
                each.get();
            }
        }
    }

    private static String table(TestNode node, Map<String, Supplier<String>> pages) {
        Map<String, double[]> millis = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, Supplier<String>> page : pages.entrySet()) {
                long began = System.nanoTime();
                String body = node.get("/v1/kv/b/" + page.getValue().get() + "values=true&limit=" + PAGE)
                        .body();
                millis.computeIfAbsent(page.getKey(), name -> new double[ROUNDS])[round] =
                        (System.nanoTime() - began) / 1e6;
                assertThat(body.split("\"sort\"", -1)).hasSize(PAGE + 1);
            }
        }
        StringBuilder table = new StringBuilder("| page of 100 with values | p50 | p99 | p99.9 |\n|---|---|---|---|\n");
        millis.forEach((name, all) -> {
            Arrays.sort(all);
            table.append("| %s | %.2f ms | %.2f ms | %.2f ms |%n"
                    .formatted(name, all[ROUNDS / 2], all[ROUNDS * 99 / 100], all[ROUNDS * 999 / 1_000]));
        });
        return table.toString();
    }
}
