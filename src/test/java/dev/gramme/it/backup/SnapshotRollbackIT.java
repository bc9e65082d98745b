package dev.gramme.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.monitoring.Drill;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.AtomicFile;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is started on a snapshot of its disk learns that from the others, and gives no name out twice. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class SnapshotRollbackIT {
    private static final List<String> NAMES =
            IntStream.range(0, 10).mapToObj(i -> "/v1/kv/names/k" + i).toList();
    private static final String HEALTH = "/q/health/group/cluster";
    private static final String METRIC = "gramme_disk_rolled_back";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void a_restored_node_votes_only_after_its_rebuild() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "8")) {
            TestNode current = cluster.node(1);
            TestNode restored = cluster.node(2);
            TestNode witness = cluster.node(3);
            createStrongBucket(cluster);
            Path snapshot = takeSnapshot(restored);
            awaitLaterEpoch(witness, restored, snapshot);

            witness.stop();
            assertThat(NAMES)
                    .allMatch(name -> Retries.untilAnswered(() -> claim(current, name, "Ann"))
                                    .statusCode()
                            == 204);
            assertThat(restored.metric(METRIC)).as("after ordinary restarts").isZero();
            restored.kill9();
            restored.wipe();
            Fixture.copy(snapshot, restored.data());
            current.kill9();
            restored.start();
            witness.start();

            Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> restored.metric(METRIC) == 1);
            assertThat(NAMES)
                    .allMatch(name ->
                            claim(restored, name + "?timeout=300", "Eve").statusCode() >= 503);
            restored.awaitAnswer("/q/health/ready", 503);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(restored.get(HEALTH).body())
                            .contains("the disk of n2 was rolled back", "start any that are down"));

            current.start();
            restored.awaitAnswer(HEALTH, 200);
            assertThat(NAMES)
                    .map(name -> Retries.untilAnswered(() -> restored.get(name)).body())
                    .containsOnly("Ann");
            assertThat(Program.run(directory, "doctor", "--url", restored.url()).out())
                    .contains("The disk was rolled back on n2");
            new Drill().fault("n1").fault("n2", "rolled back", "clean shutdown").ask(restored);
        }
    }

    private static void createStrongBucket(TestCluster cluster) {
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        String strong = "\"consistency\":\"strong\"";
        Retries.untilAnswered(
                () -> cluster.node(1).put("/v1/buckets/names", "{" + strong + "}", "Content-Type", "application/json"));
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.get("/v1/buckets/names").body().contains(strong)));
    }

    /** The clean stop saves that all partitions are complete. After the kill, the copy looks like any crashed node. */
    private Path takeSnapshot(TestNode node) throws IOException, InterruptedException {
        Path snapshot = directory.resolve("snapshot");
        node.stop();
        node.start().awaitReady();
        node.kill9();
        Fixture.copy(node.data(), snapshot);
        node.start().awaitReady();
        return snapshot;
    }

    private static void awaitLaterEpoch(TestNode witness, TestNode node, Path snapshot) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() ->
                        !epochsIn(snapshot).accountsFor(epochsIn(witness.data()).of(new NodeId(node.id()))));
    }

    private static SavedDiskEpochs epochsIn(Path data) throws IOException {
        return SavedDiskEpochs.decode(Objects.requireNonNull(AtomicFile.read(data.resolve("marks"))));
    }

    private static HttpResponse<String> claim(TestNode node, String name, String user) {
        return node.put(name, user, "If-None-Match", "*", "Idempotency-Key", user);
    }
}
