package dev.gramme.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.AuditLog;
import dev.gramme.http.FilteredServer;
import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.version.Dot;
import dev.gramme.runtime.security.NewKeyFile;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.testing.Outcomes;
import dev.gramme.tls.CertificateAuthority;
import dev.gramme.tls.CertificateAuthority.Issued;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.ClientTls;
import dev.gramme.tls.ClientTrust;
import dev.gramme.tls.Credentials;
import io.quarkus.tls.runtime.TrustAllOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that show a certificate to a node with TLS. The key {@code shop} was made for the certificate of shop. */
class ClientCertificatesTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority OURS = CertificateAuthority.create("any", DAY);
    private static final String SECRET = "x".repeat(32);

    @TempDir
    private Path directory;

    private AccessKeyTable table = AccessKeyTable.OPEN
            .with(NewKeyFile.key(new Grant("metrics", List.of(Permission.METRICS), List.of("*")), SECRET, 0))
            .with(key("shop", "shop"));
    private Optional<ClientTrust> trust = Optional.of(trust(OURS));
    private FilteredServer server = server();

    private static AccessKey key(String name, String certificate) {
        Grant grant = new Grant(
                name, new TreeSet<>(List.of(Permission.READ)), List.of("carts"), Grant.NEVER, 0, 0, certificate, false);
        return new AccessKey(new Dot(name.hashCode(), 1), grant, 0, new TreeMap<>());
    }

    private static ClientTrust trust(CertificateAuthority authority) {
        return ClientTrust.of(
                Path.of("clients.crt"), Buffer.buffer(authority.text().certificate()));
    }

    private FilteredServer server() {
        Issued node = OURS.issue("any", List.of("localhost"), DAY);
        HttpServerOptions options = new HttpServerOptions()
                .setSsl(true)
                .setClientAuth(ClientAuth.REQUEST)
                .setTrustOptions(TrustAllOptions.INSTANCE)
                .setKeyCertOptions(new PemKeyCertOptions()
                        .addCertValue(Buffer.buffer(node.certificate()))
                        .addKeyValue(Buffer.buffer(node.key())));
        IdentityProvider provider = new IdentityProvider(new NodeConfig(setting -> Optional.empty()));
        return new FilteredServer(
                options,
                new AccessFilter(
                        new FixedKeys(() -> table),
                        provider,
                        new ClientCertificates(() -> trust),
                        new AuditLog(),
                        Outcomes.unread())::registerFilter);
    }

    @BeforeEach
    void write() throws IOException {
        Files.writeString(directory.resolve("nodes.crt"), OURS.text().certificate());
    }

    @AfterEach
    void close() {
        server.close();
    }

    private HttpClient client(@Nullable Issued certificate) {
        Credentials shown = certificate == null
                ? null
                : Credentials.of(new CertificateFiles(
                        directory,
                        Buffer.buffer(certificate.certificate()),
                        Buffer.buffer(certificate.key()),
                        Buffer.buffer()));
        return HttpClient.newBuilder()
                .sslContext(ClientTls.context(directory.resolve("nodes.crt"), shown))
                .build();
    }

    private HttpResponse<String> ask(HttpClient client, String path, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://localhost:" + server.port() + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private void assertUnknown(String why, HttpResponse<String> answer) {
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.body()).contains(why);
    }

    @Test
    void a_certificate_gives_the_permissions_of_the_key_that_was_made_for_it() throws Exception {
        HttpClient shop = client(OURS.issueForClient("shop", DAY));
        assertThat(ask(shop, "/v1/kv/carts/k").statusCode()).isEqualTo(200);
        assertThat(ask(shop, "/v1/kv/users/k").body()).contains("the key shop lacks the permission read");
        assertUnknown("the request has no key", ask(client(null), "/v1/kv/carts/k"));
        assertUnknown(
                "no access key exists for the certificate's names [other]",
                ask(client(OURS.issueForClient("other", DAY)), "/v1/kv/carts/k"));
    }

    @Test
    void a_removed_key_ends_at_once_on_a_connection_that_is_open() throws Exception {
        HttpClient shop = client(OURS.issueForClient("shop", DAY));
        assertThat(ask(shop, "/v1/kv/carts/k").statusCode()).isEqualTo(200);
        table = table.without(key -> key.name().equals("shop"));
        assertUnknown("no access key exists", ask(shop, "/v1/kv/carts/k"));
    }

    @Test
    void an_authority_that_is_not_trusted_any_more_ends_at_once_on_a_connection_that_is_open() throws Exception {
        HttpClient shop = client(OURS.issueForClient("shop", DAY));
        assertThat(ask(shop, "/v1/kv/carts/k").statusCode()).isEqualTo(200);
        trust = Optional.of(trust(CertificateAuthority.create("next", DAY)));
        assertUnknown("no CA in clients.crt vouches for it", ask(shop, "/v1/kv/carts/k"));
    }

    @Test
    void a_secret_counts_alone_whatever_the_certificate_says() throws Exception {
        HttpClient shop = client(OURS.issueForClient("shop", DAY));
        assertThat(ask(shop, "/v1/kv/carts/k", "Authorization", "Bearer " + SECRET)
                        .body())
                .contains("the key metrics lacks the permission read");
        assertUnknown("no valid key", ask(shop, "/v1/kv/carts/k", "Authorization", "Bearer wrong"));
        HttpClient stranger = client(CertificateAuthority.create("any", DAY).issueForClient("shop", DAY));
        assertThat(ask(stranger, "/q/metrics", "Authorization", "Bearer " + SECRET)
                        .statusCode())
                .isEqualTo(200);
        assertUnknown("no CA in clients.crt vouches for it", ask(stranger, "/v1/kv/carts/k"));
    }

    @Test
    void the_certificate_of_a_node_gives_a_client_nothing() throws Exception {
        table = table.with(key("node", "n1")).with(key("dns", "dns:n1")).with(key("uri", "uri:gramme://any/node"));
        assertUnknown(
                "a node certificate is not accepted from a client",
                ask(client(OURS.issue("any", List.of("n1"), DAY)), "/v1/kv/carts/k"));
    }
}
