package dev.gramme.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.Shell;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoNodeTest {
    @TempDir
    Path directory;

    @Test
    void ports_that_are_in_use_or_already_chosen_are_skipped() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            int free = DemoNode.freePort(port, List.of());

            assertThat(free).isGreaterThan(port);
            assertThat(DemoNode.freePort(port, List.of(free))).isGreaterThan(free);
        }
        assertThatThrownBy(() -> DemoNode.freePort(65_535, List.of(65_535)))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("65535");
    }

    @Test
    void the_start_script_keeps_the_settings_of_the_environment_but_no_client_secret() {
        assertThat(DemoNode.exports(Map.of("GRAMME_PARTITIONS", "16", "GRAMME_KEY", "secret", "HOME", "/")))
                .isEqualTo("export GRAMME_PARTITIONS='16'\n");
    }

    @Test
    void a_reused_process_id_is_not_the_node() throws IOException {
        DemoNode node = new DemoNode("n1", 1, 2, directory);
        Files.writeString(directory.resolve("pid"), ProcessHandle.current().pid() + "\n");

        assertThat(node.process()).isEmpty();
    }

    @Test
    void the_start_script_of_a_running_node_leaves_its_process_id_alone() throws Exception {
        Prerequisites.requirePrograms("ps");
        DemoNode node = new DemoNode("n1", 1, 2, directory);
        node.prepare(List.of("sh", "-c", "touch started; read line < input", "sh"), "demo", 1, List.of());
        Shell.run("mkfifo", directory.resolve("input").toString());
        Process first = new ProcessBuilder(node.script().toString()).start();
        try {
            Awaitility.await().until(() -> Files.exists(directory.resolve("started")));

            Process second = new ProcessBuilder(node.script().toString()).start();

            boolean hasEnded = second.waitFor(1, TimeUnit.MINUTES);
            second.toHandle().destroy();
            assertThat(hasEnded).isTrue();
            assertThat(second.getErrorStream()).hasContent("n1 is already running");
            assertThat(directory.resolve("pid")).hasContent(Long.toString(first.pid()));
        } finally {
            first.destroy();
        }
    }

    @Test
    void a_missing_or_empty_pid_file_means_that_no_process_runs() throws IOException {
        DemoNode node = new DemoNode("n1", 1, 2, directory);
        assertThat(node.process()).isEmpty();

        Files.writeString(directory.resolve("pid"), "");
        assertThat(node.process()).isEmpty();
    }

    @Test
    void only_the_last_lines_of_the_log_are_returned() throws IOException {
        DemoNode node = new DemoNode("n1", 1, 2, directory);
        assertThat(node.lastLogLines(2)).isEmpty();

        Files.writeString(node.log(), "one\ntwo\nthree\n");
        assertThat(node.lastLogLines(2)).containsExactly("two", "three");
        assertThat(node.lastLogLines(9)).hasSize(3);
    }

    @Test
    void a_directory_with_another_number_of_nodes_is_refused() throws IOException {
        Files.createDirectories(directory.resolve("n1/data"));
        Files.createDirectories(directory.resolve("n2/data"));

        Terminal.Run run = Terminal.run("demo", "--nodes", "3", "--data", directory.toString());

        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.err()).contains("holds a demo of 2 nodes").contains("--nodes 2");
    }

    @Test
    void numbers_out_of_range_are_usage_errors() {
        assertThat(Terminal.run("demo", "--nodes", "0").status()).isEqualTo(ExitStatus.USAGE);
        assertThat(Terminal.run("demo", "--http-port", "70000").status()).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    void each_new_demo_starts_its_nodes_under_another_name_and_a_resumed_one_keeps_it() throws IOException {
        DemoNode node = new DemoNode("n1", 1, 2, directory.resolve("n1"));
        String earlier = DemoName.of(directory, List.of(node));
        String name = DemoName.of(directory, List.of(node));
        node.prepare(List.of("gramme"), name, 1, List.of());
        Files.createDirectories(node.data());

        assertThat(name).isNotEqualTo(earlier);
        assertThat(node.script()).content().contains("'--cluster' '" + name + "'");
        assertThat(DemoName.of(directory, List.of(node))).isEqualTo(name);
    }

    @Test
    void a_demo_of_an_older_version_is_resumed_under_its_name() throws IOException {
        DemoNode node = new DemoNode("n1", 1, 2, directory.resolve("n1"));
        Files.createDirectories(node.data());

        assertThat(DemoName.of(directory, List.of(node))).isEqualTo("demo");
    }
}
