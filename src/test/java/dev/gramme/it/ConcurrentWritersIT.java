package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.JavaScript;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates and merges siblings over REST, on a real cluster of five nodes. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class ConcurrentWritersIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(directory, 5, "--partitions", "32");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void two_writes_with_the_same_context_are_siblings_on_every_replica_until_they_are_merged() throws IOException {
        String path = "/v1/kv/notes/two-writers";
        cluster.node(1).put(path, "start");
        String context = context(cluster.node(2).get(path));
        assertThat(cluster.node(1).put(path, "left", "Gramme-Context", context).statusCode())
                .isEqualTo(204);
        assertThat(cluster.node(3).put(path, "right", "Gramme-Context", context).statusCode())
                .isEqualTo(204);

        awaitSiblingsOnEveryReplica("notes/two-writers", 2);
        HttpResponse<String> both = cluster.node(5).get(path);
        assertThat(both.statusCode()).isEqualTo(300);
        assertThat(values(both)).containsExactlyInAnyOrder("left", "right");

        cluster.node(4).put(path, "merged", "Gramme-Context", context(both));
        awaitSiblingsOnEveryReplica("notes/two-writers", 1);
        HttpResponse<String> one = cluster.node(2).get(path);
        assertThat(one.statusCode()).isEqualTo(200);
        assertThat(one.body()).isEqualTo("merged");
    }

    @Test
    void a_put_without_a_context_adds_a_sibling_by_default() throws IOException {
        String path = "/v1/kv/notes/blind";
        cluster.node(1).put(path, "one");
        cluster.node(2).put(path, "two");
        awaitSiblingsOnEveryReplica("notes/blind", 2);
        assertThat(values(cluster.node(3).get(path))).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void a_put_without_a_context_overwrites_if_the_last_write_wins() throws IOException {
        HttpResponse<String> set = cluster.node(1)
                .put(
                        "/v1/buckets/sessions",
                        "{\"conflictPolicy\":\"last-write-wins\"}",
                        "Content-Type",
                        "application/json");
        assertThat(set.statusCode()).as(set.body()).isBetween(200, 204);
        Awaitility.await().atMost(Duration.ofSeconds(10)).untilAsserted(() -> {
            for (TestNode node : cluster.nodes()) {
                assertThat(node.get("/v1/buckets/sessions").body()).contains("last-write-wins");
            }
        });
        String path = "/v1/kv/sessions/s1";
        cluster.node(2).put(path, "one");
        cluster.node(3).put(path, "two");
        awaitSiblingsOnEveryReplica("sessions/s1", 1);
        assertThat(cluster.node(4).get(path).body()).isEqualTo("two");
    }

    @Test
    void a_deleted_key_is_gone_on_every_node_and_can_be_written_again() throws IOException {
        String path = "/v1/kv/notes/deleted";
        cluster.node(1).put(path, "value");
        String context = context(cluster.node(2).get(path));
        HttpResponse<String> deleted = cluster.node(3)
                .send(path, r -> r.header("Gramme-Context", context).DELETE());
        assertThat(deleted.statusCode()).isEqualTo(204);
        for (TestNode node : cluster.nodes()) {
            assertThat(node.get(path).statusCode()).isEqualTo(404);
        }
        String seen = context(cluster.node(4).get(path));
        cluster.node(4).put(path, "again", "Gramme-Context", seen);
        assertThat(cluster.node(5).get(path).body()).isEqualTo("again");
    }

    @Test
    void a_put_retried_with_the_same_idempotency_key_is_one_version() throws IOException {
        String path = "/v1/kv/notes/retried";
        for (TestNode node : cluster.nodes()) {
            assertThat(node.put(path, "once", "Idempotency-Key", "order-17").statusCode())
                    .isEqualTo(204);
            // A replica that has not heard of the first attempt would take the next one for another write.
            awaitSiblingsOnEveryReplica("notes/retried", 1);
        }
        assertThat(cluster.node(1).get(path).body()).isEqualTo("once");
    }

    @Test
    void the_single_file_client_for_node_js_works() throws Exception {
        Prerequisites.requirePrograms("node");
        List<String> command = new ArrayList<>(List.of("node", "examples/gramme.test.js"));
        cluster.nodes().forEach(node -> command.add(node.url()));
        JavaScript.ProgramResult examples = JavaScript.run(Path.of("."), command);
        assertThat(examples.status()).as(examples.printed()).isZero();
    }

    private static String context(HttpResponse<String> response) {
        return response.headers().firstValue("Gramme-Context").orElseThrow();
    }

    private static List<String> values(HttpResponse<String> response) throws IOException {
        List<String> values = new ArrayList<>();
        for (JsonNode sibling : JSON.readTree(response.body()).path("siblings")) {
            values.add(sibling.path("text").asText());
        }
        return values;
    }

    private static void awaitSiblingsOnEveryReplica(String key, int siblings) {
        Awaitility.await("siblings of " + key).atMost(Duration.ofSeconds(15)).untilAsserted(() -> {
            JsonNode explained =
                    JSON.readTree(cluster.node(1).get("/v1/explain/" + key).body());
            int owners = 0;
            for (JsonNode replica : explained.path("replicas")) {
                if (replica.path("owner").asBoolean()) {
                    owners++;
                    assertThat(replica.path("siblings").size())
                            .as(explained.toPrettyString())
                            .isEqualTo(siblings);
                }
            }
            assertThat(owners).isEqualTo(3);
        });
    }
}
