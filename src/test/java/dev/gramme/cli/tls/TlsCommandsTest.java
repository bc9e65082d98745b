package dev.gramme.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.CertificateSummary;
import dev.gramme.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands: from nothing to the certificates of a cluster, and on for years. */
@Tag("slow")
class TlsCommandsTest {
    @TempDir
    private Path parent;

    @Test
    void one_command_makes_all_files_that_the_nodes_need() throws IOException {
        Path made = init("n1.example,n2.example+10.0.0.2");

        for (String host : new String[] {"n1.example", "n2.example"}) {
            Path files = made.resolve(host);
            NodeTls.of(CertificateFiles.read(files), "shop");
            assertThat(files.resolve("cluster.key")).hasSameTextualContentAs(made.resolve("cluster.key"));
            assertThat(files.resolve("ca.key")).doesNotExist();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.resolve("tls.key"))))
                    .isEqualTo("rw-------");
        }
        assertThat(certificate(made.resolve("n2.example")).hosts())
                .contains("n2.example", "10.0.0.2", "localhost", "127.0.0.1");
    }

    @Test
    void a_second_authority_does_not_replace_the_first() throws IOException {
        Path made = init("n1");
        String before = Files.readString(made.resolve("ca.key"));

        Run again = Terminal.run("tls", "init", made.toString(), "--hosts", "n1");

        assertThat(again.status()).isEqualTo(4);
        assertThat(again.err()).contains("already holds a CA", "gramme tls add");
        assertThat(made.resolve("ca.key")).hasContent(before);
    }

    @Test
    void an_interrupted_command_can_be_repeated() throws IOException {
        Path made = init("n1");
        Files.delete(made.resolve("ca.crt"));

        init("n1");

        NodeTls.of(CertificateFiles.read(made.resolve("n1")), "shop");
    }

    /** The limit of RFC 5280 is 64 characters. */
    @Test
    void a_long_host_name_makes_a_valid_certificate() throws IOException {
        String host = "n1." + "a-long-name.".repeat(8) + "example";

        CertificateSummary made = certificate(init(host).resolve(host));

        assertThat(made.subject()).hasSizeLessThanOrEqualTo("CN=".length() + 64).startsWith("CN=n1.a-long");
        assertThat(made.hosts()).contains(host);
    }

    @Test
    void a_node_that_is_added_later_is_trusted_by_the_others() {
        Path made = init("n1");

        assertThat(Terminal.run("tls", "add", made.toString(), "--hosts", "n2").status())
                .isZero();

        NodeTls.of(CertificateFiles.read(made.resolve("n2")), "shop");
    }

    @Test
    void renewed_certificates_keep_their_names_and_end_later() throws IOException {
        Path made = init("n1+10.0.0.1", "--days", "10");
        CertificateSummary before = certificate(made.resolve("n1"));
        assertThat(Terminal.run("tls", "show", made.toString()).status()).isZero();
        assertThat(Terminal.run("tls", "show", made.toString(), "--within", "11")
                        .status())
                .isEqualTo(1);

        assertThat(Terminal.run("tls", "renew", made.toString()).status()).isZero();

        CertificateSummary after = certificate(made.resolve("n1"));
        assertThat(after.hosts()).isEqualTo(before.hosts());
        assertThat(after.ends()).isAfter(Instant.now().plus(Duration.ofDays(364)));
        NodeTls.of(CertificateFiles.read(made.resolve("n1")), "shop");
        assertThat(Terminal.run("tls", "show", made.toString(), "--within", "11")
                        .out())
                .contains("n1/tls.crt", "10.0.0.1", "DAYS LEFT");
    }

    @Test
    void a_client_gets_a_certificate_for_its_name_which_is_renewed_with_the_others() throws IOException {
        Path made = init("n1");
        Run run = Terminal.run("tls", "client", made.toString(), "shop", "alice@example.net", "--days", "10");
        Path files = made.resolve("clients/alice@example.net");
        assertThat(run.out()).contains("--cert " + files);
        assertThat(certificate(files).subject()).isEqualTo("CN=alice@example.net");
        assertThatThrownBy(() -> NodeTls.of(CertificateFiles.read(files), "shop"))
                .hasMessageContaining("can't be used between nodes");

        assertThat(Terminal.run("tls", "renew", made.toString()).status()).isZero();

        assertThat(certificate(files).ends()).isAfter(Instant.now().plus(Duration.ofDays(364)));
        assertThat(certificate(files).subject()).isEqualTo("CN=alice@example.net");
        assertThat(Terminal.run("tls", "client", made.toString(), "../x").err()).contains("not '../x'");
    }

    @Test
    void bad_arguments_are_named() {
        Path none = parent.resolve("none");
        assertThat(Terminal.run("tls", "add", none.toString(), "--hosts", "n1").err())
                .contains("there is no CA in", "gramme tls init");
        assertThat(Terminal.run("tls", "init", none.toString(), "--hosts", "n1,../x")
                        .err())
                .contains("'../x' is not the name");
        assertThat(Terminal.run("tls", "init", none.toString(), "--hosts", "n1", "--days", "0")
                        .err())
                .contains("--days must be");
        assertThat(none).doesNotExist();
    }

    private Path init(String hosts, String... more) {
        Path made = parent.resolve("certificates");
        String[] start = {"tls", "init", made.toString(), "--cluster", "shop", "--hosts", hosts};
        String[] all = Stream.concat(Arrays.stream(start), Arrays.stream(more)).toArray(String[]::new);
        Run run = Terminal.run(all);
        assertThat(run.status()).as(run.err()).isZero();
        return made;
    }

    private static CertificateSummary certificate(Path host) throws IOException {
        return CertificateSummary.ofFile(host.resolve("tls.crt")).getFirst();
    }

    @Test
    void a_cluster_that_gets_another_authority_keeps_its_key() throws IOException {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 0xFF);
        Path directory = Files.createDirectory(parent.resolve("certificates"));
        Files.write(directory.resolve("cluster.key"), key);

        Path made = init("n1");
        assertThat(Terminal.run("tls", "renew", made.toString()).status()).isZero();

        assertThat(made.resolve("n1/cluster.key")).hasBinaryContent(key);
    }
}
