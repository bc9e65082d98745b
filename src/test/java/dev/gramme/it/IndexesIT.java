package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Indexes among real processes: their build, their outboxes through kills, a restore into another ring, and a drop. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class IndexesIT {
    private static final String JSON = "application/json";
    private static final int ORDERS = 600;
    private static final String ROME = "/v1/kv/orders?index=due&equals=Rome&limit=70";
    private static final String VIA_ROME = "/v1/kv/orders?index=stop&equals=Rome&limit=70";

    @TempDir
    private Path directory;

    @Test
    void an_index_equals_its_values_after_all_nodes_were_killed_and_after_a_restore() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "12")) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            TestNode first = cluster.node(1);
            assertThat(setBucket(first, "{\"conflictPolicy\":\"last-write-wins\"}")
                            .statusCode())
                    .isEqualTo(200);
            write(first, number -> number % 2 == 0 ? "Rome" : "Oslo");
            assertThat(setBucket(
                                    first,
                                    "{\"indexes\":{\"due\":[\"/city\",\"/due\"],\"stop\":[\"/route/~*\",\"/due\"]}}")
                            .statusCode())
                    .isEqualTo(200);
            awaitKeys(cluster.node(2), ROME, keys(number -> number % 2 == 0));
            awaitKeys(cluster.node(2), VIA_ROME, keys(number -> number % 2 == 0));
            answersQueries(cluster);
            refusesBadRequests(first);

            // Only the first node has these writes, and it can't deliver their updates to a majority.
            cluster.node(2).kill9();
            cluster.node(3).kill9();
            write(first, number -> number % 3 == 0 ? "Rome" : "Lima");
            first.kill9();
            cluster.nodes().forEach(TestNode::start);
            cluster.awaitReady();
            awaitKeys(cluster.node(3), ROME, keys(number -> number % 3 == 0));
            awaitKeys(cluster.node(3), VIA_ROME, keys(number -> number % 3 == 0));
            awaitKeys(cluster.node(2), "/v1/kv/orders?index=due&equals=Oslo", List.of());
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> first.get("/q/metrics").body().contains("gramme_index_debts 0.0"));

            try (TestNode copy = RecordsIT.restoreIntoAnotherRing(cluster, directory)) {
                awaitKeys(copy, ROME + "&values=true", keys(number -> number % 3 == 0));
                awaitKeys(copy, VIA_ROME + "&values=json", keys(number -> number % 3 == 0));
                assertThat(copy.get("/v1/buckets").body()).contains("orders").doesNotContain("#");
            }
            assertThat(setBucket(first, "{\"indexes\":{}}").body())
                    .doesNotContain("indexes")
                    .contains("\"droppedIndexes\":[\"due\",\"stop\"]");
            assertThat(cluster.node(2).get(ROME).body()).contains("has no index due");
        }
    }

    private static void answersQueries(TestCluster cluster) throws Exception {
        assertThat(list(cluster.node(3), ROME + "&from=8&to=14&reverse=true&values=true"))
                .containsExactly("o12", "o10", "o8");
        String ls = Shell.run(
                cluster.node(1).commandOnHost("ls", "orders", "--index", "due", "--equals", "Oslo", "--limit", "2"));
        assertThat(ls.lines()).containsExactly("o1", "o3");

        // No value is returned by an entry that it no longer has, although the index may still lag.
        cluster.node(1).put("/v1/kv/orders/o0", "{\"city\":\"Oslo\",\"due\":0}");
        cluster.node(1).send("/v1/kv/orders/o2", HttpRequest.Builder::DELETE);
        assertThat(list(cluster.node(1), ROME + "&to=5&values=true")).containsExactly("o4");
    }

    private static void refusesBadRequests(TestNode node) {
        assertThat(setBucket(node, "{\"indexes\":{\"city\":[\"city\"]}}").body())
                .contains("not a JSON Pointer");
        assertThat(setBucket(node, "{\"indexes\":{\"city\":[]}}").body()).contains("one field or two");
        assertThat(setBucket(node, "{\"indexes\":{\"city\":null}}").statusCode())
                .isEqualTo(400);
        assertThat(node.get("/v1/kv/orders?index=city&equals=Rome").body()).contains("Its indexes are due");
        assertThat(node.get("/v1/kv/orders?index=due").body()).contains("equals must say");
        assertThat(node.get(ROME + "&after=*").statusCode()).isEqualTo(400);
    }

    private static HttpResponse<String> setBucket(TestNode node, String json) {
        return Retries.untilAnswered(() -> node.put("/v1/buckets/orders", json, "Content-Type", JSON));
    }

    private static void write(TestNode node, IntFunction<String> city) {
        JsonArray batch = new JsonArray();
        for (int number = 0; number < ORDERS; number++) {
            // A few routes have more stops than a value has entries.
            JsonArray route = JsonArray.of(city.apply(number), city.apply(number));
            IntStream.range(0, number % 25 == 0 ? 150 : 0).forEach(route::add);
            batch.add(JsonObject.of(
                    "op",
                    "put",
                    "bucket",
                    "orders",
                    "key",
                    "o" + number,
                    "text",
                    JsonObject.of("city", city.apply(number), "due", number, "route", route)
                            .encode()));
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !node.post("/v1/batch?w=1", batch.encode()).body().contains("problem"));
    }

    private static List<String> keys(IntPredicate isWanted) {
        return IntStream.range(0, ORDERS)
                .filter(isWanted)
                .mapToObj(number -> "o" + number)
                .toList();
    }

    private static void awaitKeys(TestNode node, String query, List<String> keys) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(list(node, query)).isEqualTo(keys));
    }

    private static List<String> list(TestNode node, String first) {
        List<String> keys = new ArrayList<>();
        for (String next = first; next != null; ) {
            HttpResponse<String> answer = node.get(next);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            JsonObject page = new JsonObject(answer.body());
            page.getJsonArray("keys").forEach(key -> keys.add(((JsonObject) key).getString("key")));
            next = page.getString("next");
        }
        return keys;
    }
}
