package dev.gramme.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.Terminal;
import dev.gramme.client.Gramme;
import io.quarkus.tls.runtime.TrustAllOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line asks nodes over https, and says why it can't. */
class ClientTlsTest {
    private static final Issuer OURS = new Issuer();

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void a_node_whose_authority_is_named_is_asked() throws IOException {
        int port = serve(OURS, Issuer.DAY, "localhost");

        assertThat(ask("https://localhost:" + port, "--ca", file(OURS)).out()).isEqualTo("value");
    }

    @Test
    void a_certificate_is_shown_and_the_authority_beside_it_trusted() throws IOException {
        CertificateAuthority.Issued client = OURS.authority.issueForClient("shop", Issuer.DAY);
        file(OURS);
        Files.writeString(directory.resolve("tls.crt"), client.certificate());
        Files.writeString(directory.resolve("tls.key"), client.key());
        int port = listen(withCertificate(OURS, Issuer.DAY, "localhost")
                .setClientAuth(ClientAuth.REQUIRED)
                .setTrustOptions(TrustAllOptions.INSTANCE));

        assertThat(ask("https://localhost:" + port, "--cert", directory.toString())
                        .out())
                .isEqualTo("value");
        assertThat(ask("https://localhost:" + port, "--ca", file(OURS)).status())
                .isEqualTo(4);
    }

    @Test
    void a_certificate_of_an_unknown_authority_is_refused_with_the_remedy() throws IOException {
        int port = serve(OURS, Issuer.DAY, "localhost");

        assertFails(ask("https://localhost:" + port), "CA that is not trusted", "--ca FILE");
        assertFails(ask("https://localhost:" + port, "--ca", file(new Issuer())), "CA that is not trusted");
    }

    @Test
    void a_certificate_for_other_names_is_refused_with_the_remedy() throws IOException {
        int port = serve(OURS, Issuer.DAY, "n1.example");

        assertFails(ask("https://localhost:" + port, "--ca", file(OURS)), "for other addresses", "localhost", "--url");
    }

    @Test
    void a_certificate_that_has_ended_is_refused_with_the_remedy() throws IOException {
        int port = serve(OURS, Duration.ofMinutes(-1), "localhost");

        assertFails(ask("https://localhost:" + port, "--ca", file(OURS)), "not valid now", "Renew it");
    }

    @Test
    void the_wrong_scheme_is_pointed_out() throws IOException {
        int tls = serve(OURS, Issuer.DAY, "localhost");
        int plain = listen(new HttpServerOptions());

        assertFails(ask("http://localhost:" + tls), "write https://");
        assertThat(Terminal.run("put", "b", "k", "v".repeat(900_000), "--url", "http://localhost:" + tls)
                        .err())
                .contains("write https://");
        try (Gramme gramme = Gramme.builder("http://localhost:" + tls)
                .timeout(Duration.ofSeconds(2))
                .connect()) {
            assertThatThrownBy(() -> gramme.bucket("b", String.class).put("k", "v".repeat(900_000)))
                    .hasMessageContaining("write https://");
        }
        assertFails(ask("https://localhost:" + plain, "--ca", file(OURS)), "does not use TLS", "http://");
    }

    @Test
    void a_file_without_a_certificate_is_named() throws IOException {
        Path wrong = Files.writeString(directory.resolve("wrong"), "nothing");

        assertFails(ask("https://localhost:1", "--ca", wrong.toString()), wrong + " ");
        assertFails(ask("https://localhost:1", "--ca", directory.resolve("none").toString()), "none");
    }

    private static Terminal.Run ask(String url, String... more) {
        return Terminal.run(Stream.concat(Stream.of("get", "b", "k", "--url", url), Stream.of(more))
                .toArray(String[]::new));
    }

    private static void assertFails(Terminal.Run run, CharSequence... reasons) {
        assertThat(run.status()).isEqualTo(4);
        assertThat(run.err()).contains(reasons);
    }

    private String file(Issuer issuer) throws IOException {
        return Files.writeString(
                        directory.resolve("ca.crt"), issuer.authority.text().certificate())
                .toString();
    }

    private int serve(Issuer issuer, Duration life, String name) {
        return listen(withCertificate(issuer, life, name));
    }

    private static HttpServerOptions withCertificate(Issuer issuer, Duration life, String name) {
        CertificateAuthority.Issued issued = issuer.authority.issue("any", List.of(name), life);
        return new HttpServerOptions()
                .setSsl(true)
                .setKeyCertOptions(new PemKeyCertOptions()
                        .addCertValue(Buffer.buffer(issued.certificate()))
                        .addKeyValue(Buffer.buffer(issued.key())));
    }

    private int listen(HttpServerOptions options) {
        return vertx.createHttpServer(options)
                .requestHandler(request -> request.response().end("value"))
                .listen(0, "localhost")
                .map(HttpServer::actualPort)
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }
}
