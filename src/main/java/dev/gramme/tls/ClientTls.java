package dev.gramme.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of HTTPS, for the commands that call the REST API. It builds their {@link SSLContext} from
 * {@code --ca} and {@code --cert}, and translates the JDK's handshake errors into advice.
 */
public final class ClientTls {
    private ClientTls() {}

    /**
     * Returns a context that trusts the CAs in a file, and no others.
     *
     * @param authorities the file; null for the CAs that Java trusts
     * @param certificate to show to the node; null if there is none
     * @throws BadCertificateException if the file can't be used
     */
    public static SSLContext context(@Nullable Path authorities, @Nullable Credentials certificate) {
        return withManagers(
                certificate == null ? null : certificate.keyManagers(),
                authorities == null ? null : trusting(authorities));
    }

    /**
     * Returns a context that trusts the CAs in a file, besides those that Java trusts.
     *
     * @throws BadCertificateException if the file can't be used
     */
    public static SSLContext alsoTrusting(Path authorities) {
        try {
            TrustManagerFactory usual = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            usual.init((KeyStore) null);
            X509Certificate[] others = ((X509TrustManager) usual.getTrustManagers()[0]).getAcceptedIssuers();
            return withManagers(null, trusting(authorities, others));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    static SSLContext withManagers(KeyManager @Nullable [] keys, TrustManager @Nullable [] trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    private static TrustManager[] trusting(Path authorities, X509Certificate... others) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate other : others) {
                store.setCertificateEntry("ca-" + store.size(), other);
            }
            for (X509Certificate authority : Credentials.atLeastOne(authorities, Files.readAllBytes(authorities))) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (IOException e) {
            throw new BadCertificateException("the file with the CA can't be read: " + e, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    /**
     * Returns a context for a client that uses no TLS: it trusts nobody. Java's own context first loads all its CAs,
     * which takes a fifth of a short command's time.
     */
    public static SSLContext unused() {
        return withManagers(null, new TrustManager[0]);
    }

    /** Whether a node has shown a certificate that is not trusted. A retry would not help. */
    public static boolean isUntrusted(Throwable failure) {
        Throwable cause = failure;
        while (cause != null && !(cause instanceof CertificateException)) {
            cause = cause.getCause();
        }
        return cause != null;
    }

    /** Explains why TLS with a node failed, and what to do. */
    public static String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "the node's certificate is not valid now (" + message
                        + "). Renew it, unless this machine's clock is wrong";
            }
            if (cause instanceof CertPathBuilderException) {
                return "the node's certificate is signed by a CA that is not trusted here. Name the file with the"
                        + " cluster's CA with --ca FILE";
            }
            if (cause instanceof CertificateException && message.startsWith("No ")) {
                return "the node's certificate is for other addresses: " + message
                        + ". Use one of its names in --url, or make a certificate with this one";
            }
            if (message.contains("nrecognized SSL message")) {
                return "the node does not use TLS at this port. Use http:// in --url";
            }
        }
        return String.valueOf(failure.getMessage());
    }
}
