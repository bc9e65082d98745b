package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes purge tombstones once all members have agreed. Deleted values stay deleted, even if a node was down or an
 * old backup still has them.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class TombstonePurgeIT {
    private static final int KEYS = 60;

    @TempDir
    private Path directory;

    @Test
    void purged_keys_stay_deleted_after_a_node_that_was_down_returns() throws InterruptedException {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "16", "--collect-after", "1")) {
            // Otherwise replicas whose partitions are still incomplete would not say what they hold.
            Members.awaitComplete(cluster);
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.node(1 + i % 3).put(path(i), "value " + i).statusCode())
                        .isEqualTo(204);
            }
            TestNode stopped = cluster.node(3);
            stopped.kill9();
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.node(1 + i % 2)
                                .send(path(i), r -> r.DELETE())
                                .statusCode())
                        .isEqualTo(204);
            }
            // The node that is down still has the values, so the others must keep the tombstones.
            assertThat(versionsHeld(cluster.node(1))).isEqualTo(2 * KEYS);

            stopped.start();
            stopped.awaitReady();
            awaitPurge(cluster);

            stopped.kill9();
            stopped.start();
            stopped.awaitReady();
            List<String> returned = new ArrayList<>();
            for (int i = 0; i < KEYS; i++) {
                for (int node = 1; node <= 3; node++) {
                    // One replica suffices for this read, and the node asks itself first.
                    int status = cluster.node(node)
                            .get(path(i) + "?r=1&quorum=strict")
                            .statusCode();
                    if (status != 404) {
                        returned.add("k" + i + " at n" + node + ": " + status);
                    }
                }
            }
            assertThat(returned).isEmpty();
            assertThat(cluster.node(1).put(path(0), "again").statusCode()).isEqualTo(204);
            assertThat(cluster.node(3).get(path(0)).body()).isEqualTo("again");
        }
    }

    @Test
    void a_backup_older_than_a_purge_is_refused_unless_deleted_values_may_return()
            throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "8", "--collect-after", "1")) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.node(1 + i % 3).put(path(i), "value " + i).statusCode())
                        .isEqualTo(204);
            }
            assertThat(run(cluster, "backup", "--to").status()).isZero();
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.node(1 + i % 3)
                                .send(path(i), r -> r.DELETE())
                                .statusCode())
                        .isEqualTo(204);
            }
            awaitPurge(cluster);

            Program.Run refused = run(cluster, "restore", "--from");
            assertThat(refused.status()).as(refused.out() + refused.err()).isEqualTo(4);
            assertThat(refused.err()).contains("has purged tombstones", "--return-deleted");
            assertThat(versionsHeld(cluster.node(1))).isZero();

            assertThat(run(cluster, "restore", "--return-deleted", "--from").status())
                    .isZero();
            assertThat(cluster.node(2).get(path(7)).body()).isEqualTo("value 7");

            // A newer backup contains the deletes that were purged before it, so it is accepted.
            assertThat(cluster.node(1).put(path(7), "other").statusCode()).isEqualTo(204);
            assertThat(run(cluster, "backup", "--to").status()).isZero();
            assertThat(run(cluster, "restore", "--from").status()).isZero();
        }
    }

    /** @param command the words before the backup's directory */
    private Program.Run run(TestCluster cluster, String... command) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(directory.resolve("backup").toString(), "--url", cluster.urls()));
        return Program.run(directory, words.toArray(String[]::new));
    }

    private static void awaitPurge(TestCluster cluster) {
        Awaitility.await("no replica holds a version of the deleted keys")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> versionsHeld(cluster.node(2)) == 0);
    }

    private static String path(int i) {
        return "/v1/kv/b/k" + i;
    }

    /** Counts the versions of all keys on all replicas that answer. */
    private static int versionsHeld(TestNode asked) {
        int versions = 0;
        for (int i = 0; i < KEYS; i++) {
            JsonArray replicas = new JsonObject(asked.get("/v1/explain/b/k" + i).body()).getJsonArray("replicas");
            for (Object replica : replicas) {
                JsonArray siblings = ((JsonObject) replica).getJsonArray("siblings");
                versions += siblings == null ? 0 : siblings.size();
            }
        }
        return versions;
    }
}
