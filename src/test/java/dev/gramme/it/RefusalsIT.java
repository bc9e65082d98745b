package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.FreePorts;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose flags contradict its data or another process ends with an explanation, and harms neither. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class RefusalsIT {
    private static final int REFUSED = 3;

    @TempDir
    private Path directory;

    @Test
    void a_data_directory_of_another_cluster_q_n_or_node_is_refused_and_stays_usable() throws Exception {
        List<Integer> ports = FreePorts.next(2);
        List<String> flags = singleNode("127.0.0.1:" + ports.get(0), "d");
        try (TestNode node = new TestNode("n1", ports.get(1), directory, flags)) {
            node.start().awaitReady();
            assertThat(node.put("/v1/kv/b/k?w=1", "kept").statusCode()).isEqualTo(204);
            node.stop();
            assertThat(node.log()).doesNotContain("writes will fail");
        }
        assertThat(refusal("n1", flags, "--cluster", "other")).contains("cluster");
        assertThat(refusal("n1", flags, "--partitions", "64")).contains("64");
        assertThat(refusal("n2", flags)).contains("n2");
        try (TestNode again = new TestNode("n1", ports.get(1), directory, flags.subList(0, 4))) {
            again.with("--limits-value-bytes", "13m").start().awaitReady();
            assertThat(again.get("/v1/kv/b/k?r=1").body()).isEqualTo("kept");
            assertThat(again.put("/v1/kv/b/other", "v").statusCode())
                    .as("N is still 1")
                    .isEqualTo(204);
            assertThat(again.post("/v1/cluster/replicas", "{\"replicas\":3}").body())
                    .contains("values above 12 MB can't be replicated");
        }
    }

    @Test
    void a_lone_node_with_three_replicas_says_at_its_start_why_writes_fail() throws Exception {
        List<String> flags = List.of(
                "--bridge",
                "127.0.0.1:0",
                "--data",
                directory.resolve("d").toString(),
                "--partitions=8",
                "--drain-timeout=0");
        try (TestNode node = new TestNode("n1", FreePorts.next(), directory, flags)) {
            node.start().awaitReady();
            assertThat(node.put("/v1/kv/b/k", "v").statusCode()).isEqualTo(503);
            node.stop();
            assertThat(node.log()).contains("writes will fail until more nodes join", "N=3", "--dev");
        }
    }

    @Test
    void a_second_process_on_one_data_directory_is_refused() throws Exception {
        List<Integer> ports = FreePorts.next(3);
        String data = directory.resolve("d").toString();
        try (TestNode first =
                new TestNode("n1", ports.get(0), directory, singleNode("127.0.0.1:" + ports.get(1), "d"))) {
            first.start().awaitReady();
            assertThat(refusal("n1", singleNode("127.0.0.1:" + ports.get(2), "d")))
                    .contains(data);
            assertThat(first.status("/q/health/ready")).isEqualTo(200);
        }
    }

    @Test
    void a_port_in_use_is_reported() throws Exception {
        List<Integer> ports = FreePorts.next(2);
        String bridge = "127.0.0.1:" + ports.get(1);
        try (TestNode first = new TestNode("n1", ports.get(0), directory, singleNode(bridge, "a"))) {
            first.start().awaitReady();
            assertThat(refusal("n1", singleNode(bridge, "b"))).contains(Integer.toString(ports.get(1)));
            assertJsonError(refusal("n1", singleNode(bridge, "b"), "--log-format=json"), ports.get(1));
            Path logs = Files.createTempDirectory(directory, "refusal");
            try (TestNode second = new TestNode("n1", ports.get(0), logs, singleNode("127.0.0.1:0", "c"))) {
                second.with("--log-format=json").start().awaitEnd();
                assertJsonError(second.log(), ports.get(0));
            }
        }
    }

    private static void assertJsonError(String log, int port) {
        assertThat(log.lines().map(JsonObject::new)).anySatisfy(line -> {
            assertThat(line.getString("level")).isEqualTo("ERROR");
            assertThat(line.getString("message")).contains(Integer.toString(port));
        });
    }

    /** Tests may run as root, so a file stands for the directory that another user's older node has left behind. */
    @Test
    void a_node_shares_no_temporary_directory_with_other_users_and_deletes_its_own() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Path foreign = Files.createFile(temporary.resolve("vertx-cache"));
        String property = "-Djava.io.tmpdir=" + temporary;
        try (TestNode node = new TestNode(
                "n1",
                Place.onLoopback(),
                directory.resolve("d"),
                directory.resolve("log"),
                List.of("--replicas", "1", "--partitions", "8", "--drain-timeout", "400"))) {
            if (Program.isNative()) {
                node.with(property);
            } else {
                node.upgradeTo(
                        new Program.Build(Program.own().jar(), Program.own().javaFlags() + " " + property));
            }
            node.start().awaitReady();
            assertThat(node.get("/q/swagger-ui/").body()).contains("swagger-ui-bundle");
            assertThat(temporary).isDirectoryContaining("glob:**/gramme-pages-*");
            node.stop();
        }
        assertThat(temporary.toFile().listFiles()).containsExactly(foreign.toFile());
    }

    /** Returns the flags of a cluster with one node and one copy of each key. */
    private List<String> singleNode(String bridge, String data) {
        return List.of("--bridge", bridge, "--data", directory.resolve(data).toString(), "--replicas", "1");
    }

    /** Returns the output of a node that must refuse to start. */
    private String refusal(String id, List<String> flags, String... more) throws Exception {
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of(more));
        Path logs = Files.createTempDirectory(directory, "refusal");
        try (TestNode node = new TestNode(id, FreePorts.next(), logs, all)) {
            node.start();
            assertThat(node.awaitEnd()).as(node.log()).isEqualTo(REFUSED);
            return node.log();
        }
    }
}
