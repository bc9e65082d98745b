package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what an index costs: for each write, and for clients while it is built. Start it by hand, after {@code mvn
 * package -DskipTests}:
 *
 * <pre>mvn -Dit.test=IndexMeasurement failsafe:integration-test</pre>
 *
 * <p>System properties: {@code gramme.index.requests}, the requests in each block (2,000), and {@code
 * gramme.index.values}, the number of values over which an index is built (30,000; 0 for none).
 */
class IndexMeasurement {
    private static final int REQUESTS = Integer.getInteger("gramme.index.requests", 2_000);
    private static final int VALUES = Integer.getInteger("gramme.index.values", 30_000);
    private static final int PAIRS = 5;
    private static final int CITIES = 10_000;
    private static final int BATCH = 1_000;
    private static final String PLAIN = "{\"conflictPolicy\":\"last-write-wins\"}";
    private static final String INDEXED = "{\"conflictPolicy\":\"last-write-wins\",\"indexes\":{\"city\":[\"/city\"]}}";

    @TempDir
    private Path directory;

    @Test
    void measure_writes_and_a_build() throws Exception {
        try (TestCluster cluster = TestCluster.start(Program.deployed(""), directory, id -> Place.onLoopback(), 3);
                RequestBlocks blocks = new RequestBlocks(cluster, REQUESTS, PAIRS, () -> awaitEmptyOutboxes(cluster))) {
            Members.awaitAllUp(cluster);
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/plain", PLAIN));
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/large", PLAIN));
            if (VALUES > 0) {
                fill(cluster);
            }
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/indexed", INDEXED));
            awaitBuilt(cluster, "indexed");
            Figures.show(
                    "index-writes",
                    "| writes | with an index | plain | ratio |\n|---|---|---|---|\n"
                            + compare(blocks, "new keys", i -> i, i -> i)
                            + compare(blocks, "the field stays", i -> i % REQUESTS, i -> i % REQUESTS)
                            + compare(blocks, "the field changes", i -> i % REQUESTS, i -> i));
            if (VALUES > 0) {
                measureBuild(cluster, blocks);
            }
        }
    }

    private static String compare(RequestBlocks blocks, String name, IntUnaryOperator key, IntUnaryOperator city) {
        return blocks.compare(
                name,
                i -> RequestBlocks.putJson("/v1/kv/indexed/" + key.applyAsInt(i), order(city.applyAsInt(i), 1_000)),
                i -> RequestBlocks.putJson("/v1/kv/plain/" + key.applyAsInt(i), order(city.applyAsInt(i), 1_000)));
    }

    private static String order(int city, int noteBytes) {
        return "{\"city\":\"city-" + city % CITIES + "\",\"note\":\"" + "x".repeat(noteBytes) + "\"}";
    }

    private static void fill(TestCluster cluster) {
        IntStream.range(0, VALUES / BATCH).parallel().forEach(number -> {
            JsonArray batch = new JsonArray();
            for (int i = number * BATCH; i < (number + 1) * BATCH; i++) {
                batch.add(JsonObject.of("op", "put", "bucket", "large", "key", "o" + i, "text", order(i, 70)));
            }
            Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(cluster.node(1 + number % 3)
                                    .post("/v1/batch?timeout=60000", batch.encode())
                                    .body())
                            .doesNotContain("problem"));
        });
    }

    private void measureBuild(TestCluster cluster, RequestBlocks blocks) throws Exception {
        try (BenchRun bench = BenchRun.start(
                directory,
                cluster.urls(),
                "--keys",
                "5000",
                "--rate",
                "200",
                "--concurrency",
                "1024",
                "--warmup",
                "15",
                "--seconds",
                "1800")) {
            bench.awaitMeasured(Duration.ofMinutes(5));
            bench.period("before");
            bench.awaitSeconds(30);
            bench.period("the index is built", "before");
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/large", INDEXED));
            awaitBuilt(cluster, "large");
            bench.period("after");
            bench.awaitSeconds(10);
            Figures.show("index-build", bench.table());
        }
        assertThat(new JsonObject(cluster.node(2)
                                .get("/v1/kv/large?index=city&equals=city-7")
                                .body())
                        .getJsonArray("keys"))
                .hasSize(VALUES / CITIES);
    }

    private static void awaitBuilt(TestCluster cluster, String bucket) {
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(28))
                .until(() -> {
                    HttpResponse<String> answer = cluster.node(1).get("/v1/kv/" + bucket + "?index=city&equals=none");
                    System.out.println(new JsonObject(answer.body()).getString("detail", "built"));
                    return answer.statusCode() == 200;
                });
    }

    private static void awaitEmptyOutboxes(TestCluster cluster) {
        for (TestNode node : cluster.nodes()) {
            Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> node.get("/q/metrics").body().contains("gramme_index_debts 0.0"));
        }
    }
}
