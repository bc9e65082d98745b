package dev.gramme.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that lost its disk and keeps its id gets all its data back through anti-entropy alone, without any reads. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class RepairIT {
    private static final int KEYS = 600;
    private static final String REPAIR = "/v1/cluster/repair";

    @TempDir
    private Path directory;

    @Test
    void a_node_with_a_wiped_disk_has_all_its_data_again_after_a_repair() throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "32")) {
            for (int i = 0; i < KEYS; i++) {
                String key = "k" + i;
                TestNode asked = cluster.node(1 + i % 3);
                assertThat(Retries.untilAnswered(() -> asked.put(
                                        "/v1/kv/b/" + key,
                                        "value " + key.substring(1),
                                        "Content-Type",
                                        "text/plain",
                                        "Idempotency-Key",
                                        key))
                                .statusCode())
                        .isEqualTo(204);
            }
            TestNode wiped = cluster.node(3);
            wiped.kill9();
            wiped.wipe();
            assertUnreadyWithout(cluster.node(2), wiped);
            wiped.awaitReady();
            assertThat(wiped.get("/q/health/ready").body()).containsPattern("\"partitionsLacking\": ?0");
            assertThat(wiped.post(REPAIR, "").statusCode()).isEqualTo(202);
            Awaitility.await("all requested comparisons are done")
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> report(wiped).getInteger("left") == 0);
            JsonObject report = report(wiped);

            Members.awaitComplete(cluster);
            List<String> missing = new ArrayList<>();
            for (int i = 0; i < KEYS; i++) {
                // One replica suffices for this read, and the node asks itself first.
                HttpResponse<String> read = wiped.get("/v1/kv/b/k" + i + "?r=1&quorum=strict");
                if (!read.body().equals("value " + i)) {
                    missing.add("k" + i + ": " + read.statusCode() + " " + read.body());
                }
            }
            assertThat(missing).as("of %s", report).isEmpty();
            Awaitility.await("a second comparison finds no difference")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> comparesEqual(cluster.node(1)));
            assertCommandAsksEveryMember(cluster);
        }
    }

    /** Starts the wiped node twice while one of its sources is down, and then starts that source. */
    private static void assertUnreadyWithout(TestNode source, TestNode wiped) throws InterruptedException {
        source.kill9();
        wiped.start();
        assertWaitsForSource(wiped);
        Awaitility.await("the other source has sent keys")
                .atMost(Duration.ofMinutes(1))
                .until(() -> report(wiped).getInteger("keysRepairedHere") > 0);
        wiped.kill9();
        wiped.start();
        assertWaitsForSource(wiped);
        source.start();
    }

    private static void assertWaitsForSource(TestNode wiped) {
        HttpResponse<String> probe = Awaitility.await("the node names its missing source")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> wiped.get("/q/health/ready"),
                        answer -> answer.body().contains("without [n2]"));
        assertThat(probe.statusCode()).isEqualTo(503);
        assertThat(probe.body()).contains("0 of 32 partitions are complete");
    }

    private void assertCommandAsksEveryMember(TestCluster cluster) throws IOException, InterruptedException {
        List<Integer> before = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            before.add(equal(cluster.node(node)));
        }
        int pairs = report(cluster.node(1)).getJsonArray("last").size();
        Program.Run run = Program.run(
                directory,
                "repair",
                "--now",
                "--watch",
                "--url",
                cluster.node(1).url());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.err()).contains("done, ");
        for (int node = 1; node <= 3; node++) {
            assertThat(run.out()).contains("n" + node + ": ");
            assertThat(equal(cluster.node(node))).isGreaterThan(before.get(node - 1) + pairs / 2);
        }
    }

    /** Returns the number of exchanges that found no difference. */
    private static int equal(TestNode node) {
        return report(node).getJsonObject("exchanges").getInteger("equal");
    }

    private static JsonObject report(TestNode node) {
        return new JsonObject(node.get(REPAIR).body());
    }

    private static boolean comparesEqual(TestNode node) throws InterruptedException {
        JsonObject before = report(node);
        node.post(REPAIR, "");
        Awaitility.await("the comparisons are done")
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> report(node).getInteger("left") == 0);
        JsonObject after = report(node);
        return after.getInteger("keysRepairedHere").equals(before.getInteger("keysRepairedHere"))
                && after.getInteger("keysRepairedThere").equals(before.getInteger("keysRepairedThere"))
                && after.getJsonArray("last").stream()
                        .allMatch(
                                last -> ((JsonObject) last).getString("result").equals("equal"));
    }
}
