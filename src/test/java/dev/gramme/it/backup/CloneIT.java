package dev.gramme.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.DocumentedExamples;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's page on cloning, while a node of production is down. */
@Tag("native-in-ci")
class CloneIT {
    private static final String CART = "/v1/kv/carts/ann?quorum=strict";

    @TempDir
    private Path directory;

    @Test
    void a_clone_has_the_data_and_an_identity_of_its_own() throws Exception {
        String[] page = Files.readString(Path.of("docs/operate/cloning.md")).split("## Start the clone");
        String flags = page[1].replaceFirst("(?s).*?gramme server (.*?) --node-id.*", "$1 --partitions 4");
        try (TestCluster shop = TestCluster.start(directory, 3, "--cluster", "shop", "--partitions", "4")) {
            Values.ok(Retries.untilAnswered(() -> shop.node(1).put(CART, "tea", "Idempotency-Key", "tea")));
            shop.nodes().forEach(CloneIT::settledId);
            String id = settledId(shop.node(1));
            shop.nodes().forEach(TestNode::terminate);
            for (TestNode node : shop.nodes()) {
                node.awaitEnd();
            }
            assertThat(follow(page[0], shop)).isEqualTo(1);
            shop.node(1).start();
            shop.node(2).start();

            try (TestCluster staging = TestCluster.start(directory.resolve("staging"), 3, flags.split(" "))) {
                shop.node(1).awaitReady();
                assertThat(settledId(staging.node(1))).isNotEqualTo(id);
                assertThat(follow(page[1], staging)).isEqualTo(2);
                Values.ok(Retries.untilAnswered(() -> staging.node(3).send(CART, HttpRequest.Builder::DELETE)));

                assertThat(Retries.untilAnswered(() -> shop.node(1).get(CART)).body())
                        .isEqualTo("tea");
                assertThat(staging.node(3).log()).doesNotContain(shop.node(1).bridge());
            }
        }
    }

    private int follow(String text, TestCluster cluster) throws Exception {
        return new DocumentedExamples(directory, number -> cluster.node(1).url())
                .run(Files.writeString(directory.resolve("page.md"), text));
    }

    /** Returns the cluster id, once the node has one and its partitions are complete. */
    private static String settledId(TestNode node) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(
                        () -> Values.json(node.get("/v1/cluster/status").body()),
                        status -> status.hasNonNull("clusterId")
                                && status.path("partitionsLacking").asInt() == 0)
                .path("clusterId")
                .asText();
    }
}
