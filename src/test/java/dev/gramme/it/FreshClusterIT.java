package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.DocumentedExamples;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The nodes of a new cluster take all writes as soon as they are ready. They can't know that they have lost nothing, so
 * they compare their partitions at once, and then answer strict reads.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class FreshClusterIT {
    /** Far more than is needed, for machines that are busy with other work. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static final int PUTS = 200;

    @TempDir
    private Path directory;

    @Test
    void a_new_cluster_takes_all_writes_at_once_and_answers_strict_reads_soon() throws Exception {
        StringBuilder figures = new StringBuilder();
        for (int size : new int[] {3, 5}) {
            Path data = Files.createDirectory(directory.resolve("of-" + size));
            try (TestCluster cluster = TestCluster.start(data, size)) {
                long start = System.nanoTime();
                CompletableFuture<List<String>> refusals = CompletableFuture.supplyAsync(() -> refusedPuts(cluster));
                Members.awaitComplete(cluster);
                Duration took = Duration.ofNanos(System.nanoTime() - start);
                figures.append(size)
                        .append(" nodes: complete ")
                        .append(took.toMillis())
                        .append(" ms after all were ready\n");
                assertThat(refusals.join()).isEmpty();
                TestNode node = cluster.node(size);
                assertThat(node.get("/v1/kv/b/nothing?quorum=strict").statusCode())
                        .isEqualTo(404);
                assertThat(took).isLessThan(LIMIT);
                if (size == 3) {
                    runExamples(data, cluster);
                }
            }
        }
        Figures.show("fresh-cluster", figures.toString());
    }

    /** Puts keys at all nodes in turn, each once, and returns the answers that are not 204. */
    private static List<String> refusedPuts(TestCluster cluster) {
        List<String> refused = new ArrayList<>();
        for (int i = 0; i < PUTS; i++) {
            TestNode node = cluster.node(1 + i % cluster.nodes().size());
            String key = "/v1/kv/fresh/key-" + i;
            // A busy host may pause a node, which then refuses the waiting puts by design.
            HttpResponse<String> answer = Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> node.put(key, "a value"), put -> !put.body().contains("this node was paused"));
            if (answer.statusCode() != 204) {
                refused.add("put " + i + " at " + node.id() + ": " + answer.statusCode() + " " + answer.body());
            }
        }
        return refused;
    }

    /** The manual's first examples need a new cluster of three nodes too. */
    private static void runExamples(Path directory, TestCluster cluster) throws IOException, InterruptedException {
        DocumentedExamples examples = new DocumentedExamples(directory, cluster);
        assertThat(examples.runTwice(Path.of("docs/start/quickstart.md"))).isEqualTo(17);
        assertThat(examples.run(Path.of("docs/reference/http-api.md"))).isEqualTo(13);
        assertThat(examples.run(Path.of("docs/develop/documents.md"))).isEqualTo(8);
        assertThat(examples.run(Path.of("docs/develop/expiry.md"))).isEqualTo(4);
        assertThat(examples.run(Path.of("docs/develop/strong-buckets.md"))).isEqualTo(7);
        assertThat(examples.runTwice(Path.of("docs/develop/records.md"))).isEqualTo(6);
        assertThat(examples.runTwice(Path.of("docs/develop/indexes.md"))).isEqualTo(9);
        assertThat(examples.runTwice(Path.of("docs/reference/cli.md"))).isEqualTo(2);
    }
}
