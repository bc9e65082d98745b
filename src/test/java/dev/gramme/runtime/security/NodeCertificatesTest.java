package dev.gramme.runtime.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.Credentials;
import dev.gramme.tls.Issuer;
import dev.gramme.tls.NodeTls;
import io.quarkus.tls.runtime.KeyStoreAndKeyCertOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates that a node shows to other nodes and to clients, as its settings name them. */
class NodeCertificatesTest {
    private static final Issuer ISSUER = new Issuer();

    @TempDir
    private Path directory;

    private static NodeCertificates certificates(Map<String, String> settings) {
        return new NodeCertificates(new NodeConfig(setting -> Given.of(settings.get(setting.name()), "test")));
    }

    @Test
    void a_node_without_tls_has_none() {
        NodeCertificates none = certificates(Map.of());

        assertThat(none.forNodes()).isEmpty();
        assertThat(none.forClients()).isEmpty();
        assertThat(none.problems()).isEmpty();
        assertThat(new RestKeyStore(none).getKeyStore(null)).isNull();
    }

    @Test
    void clients_see_the_certificate_for_nodes_unless_they_have_one_of_their_own() throws Exception {
        String nodes = write("nodes");
        NodeCertificates shared = certificates(Map.of("tls", nodes));
        assertThat(shared.forClients())
                .isEqualTo(shared.forNodes().map(NodeTls::credentials))
                .isPresent();
        assertThat(shared.inUse().map(credentials -> credentials.files().keyFile()))
                .containsExactly(Path.of(nodes, "tls.key"));

        String clients = write("clients");
        NodeCertificates separate = certificates(Map.of("tls", nodes, "http-tls", clients));
        Credentials forClients = separate.forClients().orElseThrow();
        assertThat(forClients.files().directory()).isEqualTo(Path.of(clients));
        KeyStoreAndKeyCertOptions given = new RestKeyStore(separate).getKeyStore(null);
        assertThat(given.keyStore.getCertificate(given.keyStore.aliases().nextElement()))
                .isEqualTo(forClients.certificate());
    }

    @Test
    void renewed_files_are_taken_up_for_both() throws IOException {
        NodeCertificates node = certificates(Map.of("tls", write("nodes")));
        Credentials before = node.forClients().orElseThrow();
        write("nodes");

        node.reread();
        node.reread();

        assertThat(node.forClients())
                .isNotEqualTo(Optional.of(before))
                .isEqualTo(node.forNodes().map(NodeTls::credentials));
    }

    @Test
    void a_certificate_that_ends_soon_is_a_problem() throws IOException {
        NodeCertificates node = certificates(Map.of("tls", write("nodes")));

        assertThat(node.problems()).hasSize(1).first().asString().contains("nodes expires on", "renew");
        assertThat(node.secondsLeft()).isBetween(86_000.0, 86_400.0);
        assertThat(node.expiries())
                .isEqualTo(Map.of("--tls", node.forClients().orElseThrow().ends()));
    }

    private String write(String name) throws IOException {
        CertificateFiles files = ISSUER.node("gramme", ISSUER);
        Path made = Files.createDirectories(directory.resolve(name));
        for (var file : List.of(
                Map.entry("tls.crt", files.certificate()),
                Map.entry("tls.key", files.key()),
                Map.entry("ca.crt", files.authorities()))) {
            Files.write(made.resolve(file.getKey()), file.getValue().getBytes());
        }
        return made.toString();
    }
}
