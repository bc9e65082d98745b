package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.storage.Fixture;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wiped node and a new node receive their partitions as files, while clients write. */
@Tag("native-in-ci")
class FileTransferIT {
    private static final int PARTITIONS = 8;
    private static final int KEYS = 400;
    private static final int VALUE_BYTES = 12_000;

    @TempDir
    private Path directory;

    @Test
    void a_rebuild_and_a_join_copy_files_and_lose_no_write() throws Exception {
        try (TestCluster cluster =
                TestCluster.start(directory, 3, "--partitions", String.valueOf(PARTITIONS), "--collect-after", "1s")) {
            Members.awaitComplete(cluster);
            for (int i = 0; i < KEYS; i++) {
                write(cluster.node(1), i);
            }
            purgeSomeKeys(cluster.node(1));
            Members.awaitNoHints(cluster);
            TestNode wiped = cluster.node(3);
            cluster.forget(wiped);
            wiped.kill9();
            wiped.wipe();

            try (Load load = Load.start(cluster, "?quorum=strict", 4, 40, "copies")) {
                wiped.start();
                wiped.awaitReady();
                TestNode joining = cluster.add("n4");
                cluster.forget(joining);
                Operator.commitJoins(cluster.node("n1"), "n4");
                joining.awaitReady();
                cluster.remember(wiped);
                cluster.remember(joining);
                Operator.awaitSettled(cluster.nodes(), 2);
                List<AcknowledgedKey> acknowledged = load.stop();

                assertThat(load.wrong()).isEmpty();
                ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2&quorum=strict");
                assertHasTransferredFiles(wiped);
                assertHasTransferredFiles(joining);
                Figures.show(
                        "bulk-copy",
                        "checkpoints of the wiped node, for " + PARTITIONS + " partitions: "
                                + (long) wiped.metric("gramme_checkpoints_total") + "\n");
            }
        }
    }

    private static void write(TestNode node, int number) throws InterruptedException {
        HttpResponse<String> answer = Retries.untilAnswered(() -> node.put(
                "/v1/kv/bulk/k" + number + "?w=3",
                Fixture.noise(number, VALUE_BYTES),
                "Idempotency-Key",
                "k" + number));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(204);
    }

    /** The wiped node will have missed these purges, and sets aside what clients write before it hears of them. */
    private static void purgeSomeKeys(TestNode node) throws InterruptedException {
        for (int i = 0; i < 4 * PARTITIONS; i++) {
            String path = "/v1/kv/deleted/k" + i;
            Retries.untilAnswered(() -> node.put(path, "v"));
            Retries.untilAnswered(() -> node.send(path, request -> request.DELETE()));
        }
        Awaitility.await("a purge")
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(node.get("/q/metrics").body())
                        .containsPattern("(?m)^gramme_key_collected_total [1-9]"));
    }

    private static void assertHasTransferredFiles(TestNode node) throws InterruptedException {
        assertThat(node.get("/q/metrics").body()).containsPattern("(?m)^gramme_bulk_copy_installed_total [1-9]");
        for (int i = 0; i < KEYS; i++) {
            // An owner answers this read from its own replica.
            String path = "/v1/kv/bulk/k" + i + "?r=1&quorum=strict";
            assertThat(Retries.untilAnswered(() -> node.get(path)).body()).isEqualTo(Fixture.noise(i, VALUE_BYTES));
        }
    }
}
