package dev.gramme.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * Mutual TLS between the nodes of one cluster. It creates the {@link SSLEngine} for each connection, which presents
 * this node's {@link Credentials} and checks the peer with {@link NodeTrust}. An instance is immutable and thread-safe;
 * when the certificate files change, {@link WatchedCertificates} makes a new one.
 */
public final class NodeTls {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final Credentials credentials;
    private final NodeTrust trust;
    private final SSLContext context;

    private NodeTls(Credentials credentials, NodeTrust trust, SSLContext context) {
        this.credentials = credentials;
        this.trust = trust;
        this.context = context;
    }

    /**
     * Parses and checks the files of a node.
     *
     * @throws BadCertificateException if they are damaged, or if the other nodes of {@code cluster} would refuse the
     *     certificate
     */
    public static NodeTls of(CertificateFiles files, String cluster) {
        Credentials credentials = Credentials.of(files);
        NodeTrust trust = NodeTrust.of(credentials, cluster);
        try {
            trust.check(credentials.chain(), Instant.now());
        } catch (CertificateException e) {
            throw new BadCertificateException(
                    files.certificateFile() + " can't be used between nodes: " + e.getMessage()
                            + ". 'gramme tls' makes such certificates",
                    e);
        }
        return new NodeTls(
                credentials, trust, ClientTls.withManagers(credentials.keyManagers(), new TrustManager[] {trust}));
    }

    public Credentials credentials() {
        return credentials;
    }

    /** Returns an unconnected, blocking socket. */
    public Socket socket() throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
        socket.setEnabledProtocols(PROTOCOLS);
        return socket;
    }

    /** Returns an engine for a new connection. */
    public SSLEngine engine(boolean client) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(client);
        engine.setEnabledProtocols(PROTOCOLS);
        if (!client) {
            engine.setNeedClientAuth(true);
        }
        return engine;
    }

    /**
     * Checks the certificate of a connected peer again.
     *
     * @param connected when the connection was made: it may outlive its certificate
     * @throws CertificateException if no CA vouches for it any more; the message says so
     */
    public void check(List<X509Certificate> chain, Instant connected) throws CertificateException {
        trust.check(chain, connected);
    }

    /** Whether everything that {@code before} trusted is still trusted. */
    public boolean trustsAllOf(NodeTls before) {
        return credentials.authorities().containsAll(before.credentials.authorities());
    }
}
