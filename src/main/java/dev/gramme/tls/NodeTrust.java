package dev.gramme.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The trust manager of {@link NodeTls}. It accepts a peer if a CA in {@code ca.crt} has signed its certificate, which
 * the JDK checks, and if the certificate bears the {@link NodeName} of this cluster. The messages of its exceptions are
 * written for the operator, who finds them in the log.
 */
final class NodeTrust extends X509ExtendedTrustManager {
    /** The kind of key exchange. It matters only for old cipher suites. */
    static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final Set<TrustAnchor> anchors;
    private final String nodeName;
    private final X509ExtendedTrustManager byAuthority;

    private NodeTrust(Set<TrustAnchor> anchors, String nodeName) {
        this.anchors = anchors;
        this.nodeName = nodeName;
        this.byAuthority = byAuthority(anchors, null);
    }

    /** @throws BadCertificateException if there is no CA that is valid now */
    static NodeTrust of(Credentials credentials, String cluster) {
        Path file = credentials.files().authoritiesFile();
        Set<TrustAnchor> valid = anchors(file, credentials.authorities(), new Date());
        return new NodeTrust(valid, NodeName.ofNode(cluster));
    }

    /**
     * Returns the CAs that are valid at a time. The JDK does not check whether a CA itself has expired.
     *
     * @throws BadCertificateException if there is none
     */
    static Set<TrustAnchor> anchors(Path file, List<X509Certificate> authorities, Date now) {
        Set<TrustAnchor> valid = authorities.stream()
                .filter(authority -> !now.after(authority.getNotAfter()))
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toUnmodifiableSet());
        if (valid.isEmpty()) {
            throw new BadCertificateException(file
                    + (authorities.isEmpty()
                            ? " is missing or empty. It must hold the certificate of the CA that signs the"
                                    + " certificates"
                            : " holds no CA that is valid now (this machine's clock says " + now.toInstant() + ")"));
        }
        return valid;
    }

    /** @param when the time at which certificates must be valid; null means the time of each check */
    static X509ExtendedTrustManager byAuthority(Set<TrustAnchor> anchors, @Nullable Instant when) {
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, null);
            parameters.setRevocationEnabled(false);
            if (when != null) {
                parameters.setDate(Date.from(when));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(parameters));
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform checks certificates by PKIX", e);
        }
    }

    /** Checks a certificate for use on both sides of a connection, as it was valid at a given time. */
    void check(List<X509Certificate> chain, Instant when) throws CertificateException {
        X509Certificate[] array = chain.toArray(X509Certificate[]::new);
        X509ExtendedTrustManager then = byAuthority(anchors, when);
        check(array, () -> {
            then.checkServerTrusted(array, ANY_KEY_EXCHANGE);
            then.checkClientTrusted(array, ANY_KEY_EXCHANGE);
        });
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            throw new CertificateException(explain(chain[0], CertificateFiles.AUTHORITIES, e), e);
        }
        if (!NodeName.isIn(chain[0], nodeName)) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " is not for a node of this cluster: it lacks the name " + nodeName);
        }
    }

    /** @param file that holds the CAs */
    static String explain(X509Certificate certificate, String file, CertificateException failure) {
        String whose = "the certificate of " + certificate.getSubjectX500Principal();
        Date now = new Date();
        if (now.after(certificate.getNotAfter())) {
            return whose + " expired on " + certificate.getNotAfter().toInstant();
        }
        if (now.before(certificate.getNotBefore())) {
            return whose + " is valid only from " + certificate.getNotBefore().toInstant()
                    + ", and this machine's clock says " + now.toInstant();
        }
        return whose + " is signed by " + certificate.getIssuerX500Principal() + ", and no CA in "
                + file + " vouches for it"
                + (failure.getCause() instanceof CertPathBuilderException ? "" : " (" + failure.getMessage() + ")");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
            throws CertificateException {
        check(chain, () -> byAuthority.checkClientTrusted(chain, keyType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
            throws CertificateException {
        check(chain, () -> byAuthority.checkServerTrusted(chain, keyExchange, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket) throws CertificateException {
        check(chain, () -> byAuthority.checkClientTrusted(chain, keyType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
            throws CertificateException {
        check(chain, () -> byAuthority.checkServerTrusted(chain, keyExchange, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType) throws CertificateException {
        check(chain, () -> byAuthority.checkClientTrusted(chain, keyType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange) throws CertificateException {
        check(chain, () -> byAuthority.checkServerTrusted(chain, keyExchange));
    }

    /**
     * Returns no CAs. Otherwise a node with a certificate of another CA would present none, and the log could not name
     * it.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
