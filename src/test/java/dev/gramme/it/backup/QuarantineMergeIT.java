package dev.gramme.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.model.ring.Key;
import dev.gramme.runtime.QuarantinedFile;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merges files back into the node that had the only copy of them. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class QuarantineMergeIT {
    private static final int KEYS = 24;

    @TempDir
    private Path directory;

    private TestNode node;

    private Program.Run run(int status, String line) throws Exception {
        Program.Run run = Program.run(directory, (line + " --url " + node.url()).split(" "));
        assertThat(run.status()).as(line + "\n" + run.out() + run.err()).isEqualTo(status);
        return run;
    }

    private void put(String path, String json) {
        HttpResponse<String> answer =
                Retries.untilAnswered(() -> node.put(path, json, "Content-Type", "application/json"));
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
    }

    /** Stops the node, and copies its partition files to the quarantine. */
    private Path quarantineAll(boolean removesOriginals) throws Exception {
        node.stop();
        Path quarantine = Files.createDirectories(node.data().resolve("quarantine"));
        for (Path file : QuarantinedFile.at(node.data().resolve("partitions"))) {
            Files.copy(file, quarantine.resolve(file.getFileName()));
            if (removesOriginals) {
                Files.delete(file);
            }
        }
        node.start().awaitReady();
        return quarantine;
    }

    @Test
    void values_strong_keys_and_indexes_come_back_and_later_writes_stay() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, "--partitions", "8", "--replicas", "1")) {
            node = cluster.node(1);
            put("/v1/buckets/names", "{\"consistency\":\"strong\"}");
            put("/v1/buckets/users", "{\"conflictPolicy\":\"last-write-wins\",\"indexes\":{\"n\":[\"/n\"]}}");
            for (int i = 0; i < KEYS; i++) {
                put("/v1/kv/names/" + i, "" + i);
                put("/v1/kv/users/u" + i, "{\"n\":" + i + "}");
            }
            Path quarantine = quarantineAll(/* removesOriginals= */ true);
            node.awaitAnswer("/v1/kv/users/u7", 503);
            put("/v1/kv/users/u0", "{}");
            Files.writeString(quarantine.resolve("0000.mv.1"), "something else");

            Program.Run merge = run(4, "restore --quarantined " + quarantine);
            run(0, "accept-loss --yes");

            assertThat(merge.out()).contains("merged " + 2 * KEYS + " records of 8 files", "users/u0: newer");
            assertThat(merge.err()).contains("0000.mv.1 is empty, or is not a partition file");
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                for (int i = 0; i < KEYS; i++) {
                    assertThat(node.get("/v1/kv/names/" + i).body()).isEqualTo("" + i);
                    assertThat(node.get("/v1/kv/users/u" + i).body()).isEqualTo(i == 0 ? "{}" : "{\"n\":" + i + "}");
                }
                assertThat(node.get("/v1/kv/users?index=n&equals=7").body()).contains("\"u7\"");
            });
        }
    }

    @Test
    void a_value_whose_tombstone_was_purged_returns_only_on_request() throws Exception {
        try (TestCluster cluster =
                TestCluster.start(directory, 1, "--partitions", "8", "--replicas", "1", "--collect-after", "1s")) {
            node = cluster.node(1);
            put("/v1/kv/carts/ann", "1");
            String file = "%04d.mv".formatted(Key.of("carts", "ann").token().partition(8));
            String merge = "restore --quarantined "
                    + quarantineAll(/* removesOriginals= */ false).resolve(file);
            node.send("/v1/kv/carts/ann", HttpRequest.Builder::DELETE);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> node.metric("gramme_collection_keys") > 0);

            assertThat(run(4, merge).err()).contains("add --return-deleted");
            assertThat(node.status("/v1/kv/carts/ann")).isEqualTo(404);

            assertThat(Values.json(run(0, merge + " --return-deleted --json").out())
                            .path("records")
                            .asInt())
                    .isOne();
            assertThat(node.get("/v1/kv/carts/ann").body()).isEqualTo("1");
        }
    }
}
