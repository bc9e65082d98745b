package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestNode;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Named pipes stand in for observers that have stalled. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StalledObserversIT {
    @TempDir
    private Path directory;

    @Test
    @Tag("native-in-ci")
    @Tag("mostly-waits")
    void a_node_starts_serves_and_exits_although_nobody_reads_its_output_or_its_audit_log() throws Exception {
        Path pipe = directory.resolve("pipe");
        Path config = Files.writeString(directory.resolve("audit.properties"), """
                quarkus.log.handler.file.audit.enabled=true
                quarkus.log.handler.file.audit.path=%s
                quarkus.log.category."gramme.audit".handlers=audit
                """.formatted(pipe));
        Shell.run("mkfifo", pipe.toString());
        String fillAndRun = "dd if=/dev/zero of=\"$0\" oflag=nonblock; exec \"$@\" >\"$0\"";
        try (var unread = new RandomAccessFile(pipe.toFile(), "rw");
                TestNode node = start(List.of("sh", "-c", fillAndRun, pipe.toString()), "--config=" + config)) {
            node.awaitReady();
            assertThat(node.post("/v1/cluster/repair", "").statusCode()).isBetween(200, 299);

            assertThat(node.put("/v1/kv/b/k", "v").statusCode()).isEqualTo(204);
            assertThat(node.metric("gramme_logging_delay_seconds")).isPositive();
            assertThat(node.stop()).isZero();
        }
    }

    @Test
    void a_node_serves_while_the_lookup_of_its_trace_collector_hangs() throws Exception {
        assumeFalse(Program.isNative(), "the test replaces the JVM's resolver");
        Path hosts = Files.createFile(directory.resolve("hosts"));
        List<String> prefix = List.of(
                "env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts, "QUARKUS_OTEL_BSP_SCHEDULE_DELAY=50ms");
        try (TestNode node = start(prefix, "--otlp-endpoint=http://collector.invalid")) {
            node.awaitReady();
            Files.delete(hosts);
            Shell.run("mkfifo", hosts.toString());
            node.put("/v1/kv/b/traced", "v");

            // Opening the pipe waits for the lookup, which then hangs until the pipe is closed.
            try (var lookup = Files.newOutputStream(hosts)) {
                assertThat(node.put("/v1/kv/b/k", "v").statusCode()).isEqualTo(204);
            }
        }
    }

    private TestNode start(List<String> prefix, String flag) {
        Place free = Place.onLoopback();
        Place place = new Place(prefix, free.http(), free.bridge(), free.url());
        List<String> flags = List.of("--replicas=1", "--partitions=8", "--event-loops=1", "--drain-timeout=1s", flag);
        return new TestNode("n1", place, directory.resolve("n1"), directory.resolve("n1.log"), flags).start();
    }
}
