package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.monitoring.Drill;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is installed again with the same settings, and grows onto a volume of the first installation. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class ForeignVolumeIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS = 40;

    @TempDir
    Path directory;

    @Test
    void a_leftover_volume_is_refused_and_reported_until_it_is_emptied() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "8")) {
            TestNode first = cluster.node(1);
            String trialId = awaitId(cluster);
            TestNode leftover = cluster.add("n4");
            join(cluster);
            assertThat(first.put("/v1/kv/trial/k", "x").statusCode()).isEqualTo(204);
            reinstallWithout(leftover, cluster);
            String id = awaitId(cluster);
            for (int i = 0; i < KEYS; i++) {
                assertThat(first.put("/v1/kv/orders/k" + i, "paid").statusCode())
                        .isEqualTo(204);
            }

            leftover.with("--empty-data", "refuse").start();
            Awaitility.await("both sides report the other").atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(leftover.log()).contains(id, trialId);
                assertThat(first.get("/q/health/group/cluster").body())
                        .contains("DOWN", "n4 belongs to another cluster", "move its data directory aside");
            });
            assertThat(leftover.status("/q/health/ready")).isEqualTo(503);
            assertThat(first.status("/q/health/ready")).isEqualTo(200);
            assertThat(first.metric("gramme_foreign_nodes")).isEqualTo(1);
            assertThat(new Drill().fault("n4", "clean shutdown").ask(first)).contains("foreign-volume");
            assertHasOnlyOrders(first);

            leftover.kill9();
            leftover.wipe();
            assertThat(leftover.start().awaitEnd()).isNotZero();
            assertThat(leftover.log()).contains("is its volume mounted?");
            assertThat(leftover.data()).isEmptyDirectory();
            cluster.remember(leftover.with().start());
            join(cluster);
            first.awaitAnswer("/q/health/group/cluster", 200);
            assertThat(awaitId(cluster)).isEqualTo(id);
            assertHasOnlyOrders(leftover);

            Path backup = directory.resolve("backup");
            Program.Run run = Program.run(directory, "backup", "--to", backup.toString(), "--url", first.url());
            assertThat(run.status()).as(run.err()).isZero();
            try (Stream<Path> files = Files.walk(backup)) {
                assertThat(files.filter(file -> file.toString().endsWith(".json")))
                        .anySatisfy(manifest -> assertThat(manifest).content().contains("clusterId", id));
            }
        }
    }

    private static void join(TestCluster cluster) {
        cluster.node("n4").awaitAnswer("/q/health/started", 200);
        Operator.commitJoins(cluster.node(1), "n4");
        Operator.awaitSettled(cluster.nodes(), 2);
    }

    private static void reinstallWithout(TestNode leftover, TestCluster cluster) throws InterruptedException {
        for (TestNode node : cluster.nodes()) {
            node.kill9();
        }
        cluster.forget(leftover);
        cluster.nodes().forEach(TestNode::wipe);
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        Members.awaitComplete(cluster);
    }

    private static String awaitId(TestCluster cluster) {
        return Awaitility.await("all nodes show one cluster id")
                .atMost(TIMEOUT)
                .until(
                        () -> cluster.nodes().stream()
                                .map(node ->
                                        Operator.status(node).path("clusterId").asText())
                                .distinct()
                                .toList(),
                        ids -> ids.size() == 1 && !ids.getFirst().isEmpty())
                .getFirst();
    }

    private static void assertHasOnlyOrders(TestNode node) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(node.get("/v1/kv/orders/k" + i).body()).isEqualTo("paid");
        }
        assertThat(node.status("/v1/kv/trial/k")).isEqualTo(404);
    }
}
