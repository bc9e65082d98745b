package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records among real processes: their pages and batches through a kill, and a restore into another ring. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class RecordsIT {
    private static final int BATCH = 20;

    @TempDir
    private Path directory;

    private final AtomicInteger begun = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

    @Test
    void batches_are_whole_after_all_nodes_were_killed_and_pages_come_back_from_a_backup() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "12")) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            setBucket(cluster.node(1), "chat", "{\"records\":true}");
            setBucket(cluster.node(1), "seats", "{\"records\":true,\"consistency\":\"strong\"}");
            aStrongRecordIsCreatedOnce(cluster);
            killAllWhileBatchesAreWritten(cluster);

            List<String> sorts = sorts(cluster.node(2), "/v1/kv/chat/room/?quorum=strict&r=3&limit=150");
            assertThat(sorts).isSorted().doesNotHaveDuplicates();
            Map<Integer, Long> byBatch = sorts.stream()
                    .collect(Collectors.groupingBy(
                            sort -> Integer.parseInt(sort.substring(0, 6)), Collectors.counting()));
            assertThat(byBatch.keySet()).containsAll(acknowledged);
            assertThat(byBatch.values()).containsOnly((long) BATCH);
            assertThat(sorts(cluster.node(3), "/v1/kv/chat/room/?reverse=true&values=true&r=3"))
                    .isEqualTo(sorts.reversed());

            try (TestNode copy = restoreIntoAnotherRing(cluster, directory)) {
                assertThat(sorts(copy, "/v1/kv/chat/room/?values=true")).isEqualTo(sorts);
                assertThat(copy.get("/v1/kv/seats/hall/7").body()).isEqualTo("ann");
            }
        }
    }

    private static void setBucket(TestNode node, String bucket, String json) {
        HttpResponse<String> set = Retries.untilAnswered(
                () -> node.put("/v1/buckets/" + bucket, json, "Content-Type", "application/json"));
        assertThat(set.statusCode()).as(set.body()).isEqualTo(200);
    }

    private static void aStrongRecordIsCreatedOnce(TestCluster cluster) {
        assertThat(takeSeat(cluster.node(2), "ann")).isEqualTo(204);
        assertThat(takeSeat(cluster.node(3), "bob")).isEqualTo(412);
        assertThat(sorts(cluster.node(1), "/v1/kv/seats/hall/?values=true")).containsExactly("7");
    }

    private static int takeSeat(TestNode node, String who) {
        return Retries.untilAnswered(
                        () -> node.put("/v1/kv/seats/hall/7", who, "If-None-Match", "*", "Idempotency-Key", who))
                .statusCode();
    }

    private void killAllWhileBatchesAreWritten(TestCluster cluster) throws InterruptedException {
        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (TestNode node : cluster.nodes()) {
                // It ends with the failure of its first request to the killed node.
                var unused = writers.submit(() -> {
                    while (node.runs()) {
                        writeBatch(node);
                    }
                });
            }
            try {
                Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> acknowledged.size() >= 30);
            } finally {
                for (TestNode node : cluster.nodes()) {
                    node.kill9();
                }
            }
        }
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
    }

    private void writeBatch(TestNode node) {
        int number = begun.incrementAndGet();
        JsonArray batch = new JsonArray();
        for (int i = 0; i < BATCH; i++) {
            batch.add(JsonObject.of(
                    "op",
                    "put",
                    "bucket",
                    "chat",
                    "key",
                    "room",
                    "sort",
                    "%06d-%02d".formatted(number, i),
                    "text",
                    "hello"));
        }
        JsonArray answers = new JsonArray(node.post("/v1/batch", batch.encode()).body());
        if (answers.stream().anyMatch(answer -> ((JsonObject) answer).getInteger("status") == 204)) {
            acknowledged.add(number);
        }
    }

    private static List<String> sorts(TestNode node, String first) {
        List<String> sorts = new ArrayList<>();
        for (String next = first; next != null; ) {
            String path = next;
            HttpResponse<String> answer = Retries.untilAnswered(() -> node.get(path));
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            JsonObject page = new JsonObject(answer.body());
            page.getJsonArray("keys").forEach(key -> sorts.add(((JsonObject) key).getString("sort")));
            next = page.getString("next");
        }
        return sorts;
    }

    static TestNode restoreIntoAnotherRing(TestCluster cluster, Path directory)
            throws IOException, InterruptedException {
        Members.awaitNoHints(cluster);
        String backup = directory.resolve("backup").toString();
        TestNode copy = new TestNode(
                "copy",
                Place.onLoopback(),
                directory.resolve("copy"),
                directory.resolve("copy.log"),
                List.of("--cluster", "copy", "--replicas", "1", "--partitions", "5"));
        try {
            copy.start();
            Shell.run(cluster.node(1).commandOnHost("backup", "--to", backup));
            copy.awaitReady();
            Shell.run(copy.commandOnHost("restore", "--from", backup));
            return copy;
        } catch (Throwable e) {
            copy.close();
            throw e;
        }
    }
}
