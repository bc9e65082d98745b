package dev.gramme.http.access;

import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.tls.ClientTrust;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names in the TLS certificate that a client has presented (mutual TLS). {@link AccessFilter} looks for
 * access keys with these names if a request has no {@code Authorization} header.
 */
@Singleton
public class ClientCertificates {
    private final Supplier<Optional<ClientTrust>> trust;

    @Inject
    public ClientCertificates(NodeCertificates certificates) {
        this(certificates::clientTrust);
    }

    ClientCertificates(Supplier<Optional<ClientTrust>> trust) {
        this.trust = trust;
    }

    /**
     * Returns the names in the certificate of the connection.
     *
     * @return null if the client has shown none, or if the node trusts no CA for clients
     * @throws CertificateException if the certificate does not count; the message says why
     */
    @Nullable
    SortedSet<String> names(RoutingContext http, long wallMillis) throws CertificateException {
        ClientTrust current = trust.get().orElse(null);
        SSLSession session = current == null ? null : http.request().sslSession();
        if (current == null || session == null) {
            return null;
        }
        Certificate[] chain;
        try {
            chain = session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
        return current.names(Arrays.copyOf(chain, chain.length, X509Certificate[].class), wallMillis);
    }
}
