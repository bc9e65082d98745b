package dev.gramme.runtime.security;

import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import jakarta.inject.Singleton;

/**
 * Lets the REST API ask clients for a certificate, if there is a CA that vouches for clients. Clients may have none.
 *
 * <p>TLS only proves that a client has the key of its certificate:
 * {@link dev.gramme.runtime.settings.QuarkusProperties} lets it accept all. {@link dev.gramme.tls.ClientTrust} decides
 * for each request whether the certificate counts. So an unknown certificate gets an answer that says what is wrong, a
 * client that also has a secret is let in, and removing a CA takes effect at once, even on open connections.
 */
@Singleton
public final class ClientCertificateRequest implements HttpServerOptionsCustomizer {
    private final NodeCertificates certificates;

    public ClientCertificateRequest(NodeCertificates certificates) {
        this.certificates = certificates;
    }

    @Override
    public void customizeHttpsServer(HttpServerOptions options) {
        if (certificates.clientTrust().isPresent()) {
            options.setClientAuth(ClientAuth.REQUEST);
        }
    }
}
