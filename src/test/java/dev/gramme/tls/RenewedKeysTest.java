package dev.gramme.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connects to an HTTP server whose certificate changes while it runs. */
class RenewedKeysTest {
    private final Issuer issuer = new Issuer();
    private final Credentials first = credentials();
    private final RenewedKeys keys = new RenewedKeys(first);
    private final Vertx vertx = Vertx.vertx();
    private final HttpServer server = vertx.createHttpServer(
                    new HttpServerOptions().setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(keys)))
            .requestHandler(request -> request.response().end())
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .orTimeout(20, TimeUnit.SECONDS)
            .join();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private Credentials credentials() {
        return Credentials.of(issuer.node("shop", issuer));
    }

    /** Returns the certificate that the server shows to a new client. */
    private X509Certificate shown() throws Exception {
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, new TrustManager[] {NodeTrust.of(first, "shop")}, null);
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", server.actualPort())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    @Tag("slow")
    void each_connection_gets_the_certificate_of_that_moment_and_none_fails() throws Exception {
        for (int i = 0; i < 20; i++) {
            Credentials next = credentials();
            assertNotEquals(next.certificate(), shown());
            keys.renew(next);
            assertEquals(next.certificate(), shown());
        }
    }

    /** A handshake asks for the name of a key first, and for the key later. */
    @Test
    void a_handshake_that_has_begun_keeps_its_certificate() {
        String name = keys.chooseEngineServerAlias("EC", null, null);
        keys.renew(credentials());
        assertEquals(first.certificate(), keys.getCertificateChain(name)[0]);
        assertEquals("EC", keys.getPrivateKey(name).getAlgorithm());
    }
}
