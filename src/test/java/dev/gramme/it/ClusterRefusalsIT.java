package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invalid changes of the cluster are refused with a helpful message, and the ring stays as it was. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class ClusterRefusalsIT {
    private static final int REFUSED = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir
    static Path directory;

    private static Path key;
    private static TestCluster cluster;
    private static String ring;

    @BeforeAll
    static void start() throws IOException {
        key = Files.writeString(directory.resolve("cluster.key"), "a secret of some 32 characters ..");
        cluster = TestCluster.start(directory, 3, "--cluster-key-file", key.toString());
        Members.awaitAllUp(cluster);
        ring = Operator.ring(cluster.node(1));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void the_ring_is_unchanged_and_accepts_writes() {
        for (TestNode node : cluster.nodes()) {
            assertThat(Operator.ring(node)).isEqualTo(ring);
            assertThat(Operator.status(node).path("change").isNull()).isTrue();
            assertThat(node.put("/v1/kv/refusals/k", "v").statusCode()).isEqualTo(204);
        }
    }

    @Test
    void a_node_with_another_cluster_name_or_q_can_not_join() throws Exception {
        String seeds = cluster.seeds();
        assertThat(refusalOf("a", "--seeds", seeds, "--cluster", "other")).contains("cluster 'other'");
        assertThat(refusalOf("b", "--seeds", seeds, "--partitions", "64")).contains("Q = 64", "256");
    }

    /**
     * The node was started as a cluster of its own, with the same name and key, and then gets seeds of the other
     * cluster.
     */
    @Test
    void two_clusters_with_the_same_name_stay_apart_and_report_each_other() {
        try (TestNode alone = node("l").start()) {
            alone.awaitAnswer("/q/health/started", 200);
            assertThat(alone.put("/v1/kv/refusals/of-l?w=1", "v").statusCode()).isEqualTo(204);
        }
        try (TestNode misled = node("l", "--seeds", cluster.seeds()).start()) {
            misled.awaitAnswer("/q/health/live", 200);
            Awaitility.await("both clusters report the other one")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertThat(misled.get("/v1/cluster/status").body()).contains("belongs to another cluster");
                        assertThat(cluster.node(1).get("/v1/cluster/status").body())
                                .contains("belongs to another cluster");
                    });
            assertThat(Operator.ring(misled)).startsWith("1 ").isNotEqualTo(ring);
            assertThat(misled.get("/v1/kv/refusals/of-l?r=1").body()).isEqualTo("v");
        }
    }

    /** The node can't trust any message from the cluster, so it keeps asking and reports the problem. */
    @Test
    void a_node_with_another_cluster_key_can_not_join() throws Exception {
        Path other = Files.writeString(directory.resolve("other.key"), "another secret of 32 characters.");
        List<String> flags = List.of("--seeds", cluster.seeds(), "--cluster-key-file", other.toString());
        try (TestNode node = new TestNode(
                        "d", Place.onLoopback(), directory.resolve("d"), directory.resolve("d.log"), flags)
                .start()) {
            node.awaitAnswer("/q/health/live", 200);
            Awaitility.await("the node reports the wrong key").atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(node.log()).contains("do both nodes have the same cluster key file?");
                assertThat(node.get("/v1/cluster/status").body()).contains("cluster key file");
            });
            assertThat(node.status("/q/health/started")).isEqualTo(503);
        }
        for (TestNode node : cluster.nodes()) {
            assertThat(Members.liveness(node)).doesNotContainKey("d");
        }
    }

    @Test
    void a_second_node_with_the_same_id_refuses_to_start_and_the_first_keeps_serving() throws Exception {
        Place place = Place.onLoopback();
        String members = String.join(
                ",",
                "n1=" + place.bridge(),
                cluster.node(2).member(),
                cluster.node(3).member());
        List<String> flags = List.of("--members", members, "--cluster-key-file", key.toString());

        try (TestNode twin =
                new TestNode("n1", place, directory.resolve("twin"), directory.resolve("twin.log"), flags)) {
            assertThat(twin.start().awaitEnd()).isEqualTo(REFUSED);
            assertThat(twin.log()).contains("n1");
        }

        cluster.awaitReady();
        Members.awaitAllUp(cluster);
    }

    @Test
    void unreachable_seeds_are_reported_and_retried() {
        String unusedAddress = "127.0.0.1:" + FreePorts.next();
        try (TestNode node = node("e", "--seeds", unusedAddress).start()) {
            node.awaitAnswer("/q/health/live", 200);
            Awaitility.await("the node names the unreachable seed")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        HttpResponse<String> started = node.get("/q/health/started");
                        assertThat(started.statusCode()).isEqualTo(503);
                        assertThat(started.body()).contains(unusedAddress);
                    });
            assertThat(node.status("/q/health/live")).isEqualTo(200);
            assertThat(node.status("/q/health/ready")).isEqualTo(503);
            assertThat(node.get("/v1/cluster/status").body())
                    .as("members may ask clients for keys")
                    .contains("urn:gramme:problem:not-ready");
        }
    }

    @Test
    void seeds_with_only_the_node_itself_are_refused_at_the_start() throws Exception {
        String bridge = "127.0.0.1:" + FreePorts.next();
        Place place = Place.onLoopback(FreePorts.next(), bridge);
        try (TestNode node = node("f", place, "--seeds", bridge).start()) {
            assertThat(node.awaitEnd()).isEqualTo(REFUSED);
            assertThat(node.log()).contains("names only this node itself");
        }
    }

    @Test
    void invalid_weights_zones_and_seeds_are_refused_at_the_start() throws Exception {
        assertThat(refusalOf("g", "--seeds", cluster.seeds(), "--weight", "0")).contains("1 to 1000");
        assertThat(refusalOf("h", "--seeds", cluster.seeds(), "--weight", "1001"))
                .contains("1 to 1000");
        assertThat(refusalOf("i", "--seeds", cluster.seeds(), "--zone", "a zone!"))
                .contains("not a zone: 'a zone!'");
        assertThat(refusalOf("j", "--seeds", "nonsense")).contains("not a seed: 'nonsense'");
    }

    @Test
    void invalid_changes_of_the_ring_are_refused_with_a_reason() {
        assertThat(refused(400, "weight", "{\"node\":\"n1\",\"weight\":0}")).contains("1 to 1000");
        assertThat(refused(400, "weight", "{\"node\":\"n1\",\"weight\":1001}")).contains("1 to 1000");
        assertThat(refused(400, "remove", "{\"node\":\"n1\"}")).contains("force");
        assertThat(refused(400, "join", "{\"seeds\":[]}")).contains("seeds");
        assertThat(refused(404, "leave", "{\"node\":\"n9\"}")).contains("n9");
        assertThat(refused(409, "leave", "{\"node\":\"n3\"}")).contains("N");
        assertThat(refused(409, "remove", "{\"node\":\"n3\",\"force\":true}")).contains("n3");
        assertThat(refused(409, "commit", "{\"plan\":\"0\"}")).contains("nothing is staged");
        assertThat(refused(409, "join", "{\"seeds\":[\"127.0.0.1:1\"]}")).contains("in a ring with [n2, n3] already");
    }

    @Test
    void a_stale_plan_is_not_committed() {
        JsonNode shown = Operator.weight(cluster.node(1), "n1", 150);
        Operator.weight(cluster.node(1), "n2", 300);
        assertThat(refused(409, "commit", "{\"plan\":\"" + shown.path("plan").asText() + "\"}"))
                .contains("stale plan");
        assertThat(cluster.node(1).post("/v1/cluster/cancel", "").statusCode()).isEqualTo(200);
        Awaitility.await("nothing is staged").atMost(TIMEOUT).untilAsserted(() -> {
            for (TestNode node : cluster.nodes()) {
                assertThat(Operator.status(node).path("staged")).isEmpty();
            }
        });
    }

    @Test
    void a_live_node_is_not_replaced() {
        try (TestNode node = node("k", "--seeds", cluster.seeds()).start()) {
            node.awaitAnswer("/q/health/live", 200);
            Awaitility.await("the cluster knows the new node")
                    .atMost(TIMEOUT)
                    .until(() -> Members.liveness(cluster.node(1)).containsKey("k"));
            assertThat(refused(409, "replace", "{\"old\":\"n3\",\"new\":\"k\"}"))
                    .contains("n3", "leave");
        }
    }

    @Test
    void garbage_sent_to_the_bridge_does_not_affect_the_node() throws Exception {
        TestNode node = cluster.node(1);
        Random random = new Random(7);
        for (int i = 0; i < 20; i++) {
            byte[] garbage = new byte[1 << random.nextInt(17)];
            random.nextBytes(garbage);
            send(node, garbage);
            send(node, framed(garbage));
            send(
                    node,
                    framed("{\"type\":\"send\",\"address\":\"gramme\",\"body\":\"Z2FyYmFnZQ==\"}"
                            .getBytes(StandardCharsets.UTF_8)));
        }
        assertThat(node.status("/q/health/live")).isEqualTo(200);
        assertThat(node.status("/q/health/ready")).isEqualTo(200);
        Members.awaitAllUp(cluster);
    }

    /** Returns the detail of the response to a refused command. */
    private static String refused(int status, String command, String json) {
        HttpResponse<String> answer = cluster.node(1).post("/v1/cluster/" + command, json);
        assertThat(answer.statusCode())
                .as("%s %s: %s", command, json, answer.body())
                .isEqualTo(status);
        return Values.json(answer.body()).path("detail").asText();
    }

    /** Returns the output of a node that must not join and therefore ends. */
    private static String refusalOf(String id, String... flags) throws InterruptedException {
        try (TestNode node = node(id, flags).start()) {
            assertThat(node.awaitEnd()).as(node.log()).isIn(2, REFUSED);
            return node.log();
        }
    }

    private static TestNode node(String id, String... flags) {
        return node(id, Place.onLoopback(), flags);
    }

    private static TestNode node(String id, Place place, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--cluster-key-file", key.toString()));
        return new TestNode(id, place, directory.resolve(id), directory.resolve(id + ".log"), all);
    }

    private static byte[] framed(byte[] body) {
        return ByteBuffer.allocate(4 + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    /** The node may close the connection at any point. */
    private static void send(TestNode node, byte[] bytes) {
        int port = Integer.parseInt(node.bridge().substring(node.bridge().indexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                OutputStream out = socket.getOutputStream()) {
            write(out, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("no connection to the bridge of " + node.id(), e);
        }
    }

    private static void write(OutputStream out, byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            assertThat(e).hasMessageMatching("(?i).*(broken pipe|reset).*");
        }
    }
}
