package dev.gramme.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Terminal;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks where {@code gramme server} finds its settings. The server itself is not started. */
class ServerCommandTest {
    @TempDir
    private Path directory;

    private static Terminal.Run print(String... flags) {
        String[] all = new String[flags.length + 2];
        all[0] = "server";
        all[1] = "--print-config";
        System.arraycopy(flags, 0, all, 2, flags.length);
        return Terminal.run(all);
    }

    @Test
    void a_flag_outranks_a_property_and_a_property_outranks_the_file() throws IOException {
        Path file = Files.writeString(
                directory.resolve("gramme.conf"),
                "# this node\r\nnode-id = n7\r\ngramme.zone=b\r\n\r\ncluster=shop\r\nquarkus.log.level=INFO\r\n"
                        + "%prod.quarkus.log.level=INFO\r\nsmallrye.config.locations=more\r\n");
        System.setProperty("gramme.cluster", "market");
        try {
            Terminal.Run run = print("--config", file.toString(), "--zone", "c", "--hint-age", "60");

            assertThat(run.err()).isEmpty();
            assertThat(run.out())
                    .containsPattern("node-id +n7 +" + file)
                    .containsPattern("cluster +market +-Dgramme.cluster")
                    .containsPattern("zone +c +command line")
                    .containsPattern("hint-age +60s +command line")
                    .containsPattern("replicas +3 +default")
                    .containsPattern("members +- +default");
        } finally {
            System.clearProperty("gramme.cluster");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"replica", "help", "config", "gramme.replica", "limit.key-bytes"})
    void an_unknown_setting_in_the_file_is_named(String name) throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.conf"), "node-id=n1\n" + name + "=3\n");
        Terminal.Run run = print("--config", file.toString());
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("'" + name + "'", file.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        dynamodb                                    | Write dynamodb=true
        gramme.cap-quorums =                        | Write gramme.cap-quorums=true
        seeds=                                      | Write seeds=VALUE
        zone=a;zone=b                               | several lines for zone
        data=/srv/gramme\\;dynamodb=true            | ends with a backslash
        http=127.0.0.1:9000;quarkus.http.port=9001  | the line quarkus.http.port
        zone=a;zone = a;# C:\\;dynamodb=true        |
        members=n1=a:7800,\\;n2=b:7800              |
        quarkus.http.port=9001                      |
        """)
    void a_line_without_effect_gets_a_warning(String lines, String warning) throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.conf"), lines.replace(';', '\n'));
        Terminal.Run run = print("--config", file.toString());

        assertThat(run.status()).isEqualTo(ExitStatus.OK);
        if (warning == null) {
            assertThat(run.err()).isEmpty();
        } else {
            assertThat(run.err()).hasLineCount(1).contains(warning, file.toString());
        }
    }

    @Test
    void a_development_node_takes_flags_but_not_the_settings_of_the_machines_real_node() {
        System.setProperty("gramme.data", "/var/lib/gramme");
        try {
            assertThat(print("--dev", "--partitions", "16", "--http=0.0.0.0:8000")
                            .out())
                    .containsPattern("http +0.0.0.0:8000 +command line")
                    .containsPattern("data +\\S+gramme-dev-\\S+ +--dev")
                    .containsPattern("replicas +1 +--dev")
                    .containsPattern("partitions +16 +command line");
        } finally {
            System.clearProperty("gramme.data");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--bridge=[::]:0", "--seeds=127.0.0.1:1", "--members=dev=127.0.0.1:1"})
    void a_development_node_stays_alone(String flag) {
        Terminal.Run run = print("--dev", flag);

        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("With --dev", flag.substring(0, flag.indexOf('=')));
    }

    @Test
    void an_unknown_system_property_is_named() {
        System.setProperty("gramme.replica", "3");
        try {
            Terminal.Run run = print();
            assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
            assertThat(run.err()).contains("'gramme.replica'");
        } finally {
            System.clearProperty("gramme.replica");
        }
    }

    @Test
    void a_missing_settings_file_is_an_error() {
        Path missing = directory.resolve("none");
        Terminal.Run run = print("--config", missing.toString());
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains(missing.toString());
    }

    @Test
    void an_invalid_value_is_refused_before_anything_starts() {
        Terminal.Run run = Terminal.run("server", "--node-id", "n1", "--replicas", "0");
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("--replicas must be a number from 1 to 16, not '0' (command line)");
    }

    @Test
    void a_node_needs_an_id() {
        Terminal.Run run = Terminal.run("server");
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("--node-id", "GRAMME_NODE_ID");
    }

    @Test
    void a_misspelt_variable_is_found() {
        Map<String, String> variables = Map.of(
                "GRAMME_REPLICA", "3",
                "GRAMME_REPLICAS", "3",
                "GRAMME_HTTP_PORT", "9000",
                "GRAMME_KEY", "first.key",
                "GRAMME_PORT", "tcp://10.0.0.1:8080",
                "GRAMME_PORT_8080_TCP", "tcp://10.0.0.1:8080",
                "PATH", "/bin");
        assertThat(ServerCommand.unknownVariables(variables)).containsExactly("GRAMME_HTTP_PORT", "GRAMME_REPLICA");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "data = /srv/gramme # the SSD | '/srv/gramme # the SSD'",
                "zone = a ; rack 1 | line of its own",
                "cluster = # none yet | line of its own",
                "quarkus.log.file.path = node.log # rotated | line of its own",
                "data = \"/srv/gramme\" | quotes",
                "data := /srv/gramme | single =",
                "data = /srv/gramme\u00a0 | invisible",
                "data = ~/gramme | './~/gramme'",
                "data = /srv/$USER/gramme | only a shell",
                "cluster-key-file = new.key, $HOME/old.key | only a shell",
                "`zone = a\ngramme.zone = b` | both zone=a and gramme.zone=b"
            })
    void a_line_that_would_be_misread_is_refused(String text, String explanation) throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.conf"), text);
        Terminal.Run run = print("--config", file.toString());
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains(explanation, file.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/gramme # the SSD", "./~/gramme", "/./srv/$USER"})
    void a_directory_with_an_odd_name_can_still_be_used(String data) {
        assertThat(print("--data", data).out()).contains(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_file_may_begin_with_a_byte_order_mark(Charset charset) throws IOException {
        Path file =
                Files.writeString(directory.resolve("gramme.conf"), "\uFEFF# gramme.conf\ndata\u00a0= disk#2", charset);
        assertThat(print("--config", file.toString()).out()).containsPattern("data +disk#2 ");
    }

    @Test
    void invalid_settings_are_reported_in_the_format_of_the_log() throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.conf"), "log-format = json\nreplica = 3");
        for (Terminal.Run run :
                List.of(print("--config", file.toString()), print("--replica=3", "--log-format", "json"))) {
            JsonObject line = new JsonObject(run.err());
            assertThat(line.getString("level")).isEqualTo("ERROR");
            assertThat(line.getString("message")).contains("replica");
        }
    }
}
