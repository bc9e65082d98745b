package dev.gramme.tls;

import io.vertx.core.net.PemKeyCertOptions;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;

/**
 * The parsed and checked form of {@link CertificateFiles}: a certificate with its private key, and the CAs in the same
 * directory. A node or a client identifies itself with them.
 *
 * @param chain the certificate, followed by those of intermediate CAs
 * @param authorities the certificates in {@code ca.crt}; may be empty
 * @param options the certificate and its key, for Vert.x
 */
public record Credentials(
        CertificateFiles files,
        List<X509Certificate> chain,
        List<X509Certificate> authorities,
        PemKeyCertOptions options) {

    /**
     * Parses and checks the files.
     *
     * @throws BadCertificateException if they are damaged, don't belong together, or are not valid now
     */
    public static Credentials of(CertificateFiles files) {
        List<X509Certificate> chain =
                atLeastOne(files.certificateFile(), files.certificate().getBytes());
        PemKeyCertOptions options =
                new PemKeyCertOptions().addCertValue(files.certificate()).addKeyValue(files.key());
        requireKey(files, chain.getFirst(), options);
        requireValidNow(files.certificateFile(), chain.getFirst());
        return new Credentials(
                files,
                chain,
                certificates(files.authoritiesFile(), files.authorities().getBytes()),
                options);
    }

    /** Returns the certificate and its key as a key store; {@code options} know the password. */
    public KeyStore keyStore() {
        try {
            return Pem.keyStore(options);
        } catch (Exception e) {
            throw new IllegalStateException("a key that was just read can't be used: " + e, e);
        }
    }

    KeyManager[] keyManagers() {
        try {
            return options.getKeyManagerFactory(null).getKeyManagers();
        } catch (Exception e) {
            throw new IllegalStateException("a key that was just read can't be used: " + e, e);
        }
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** The earliest expiry among the certificate, its intermediate CAs, and the longest-lived CA in {@code ca.crt}. */
    public Instant ends() {
        Stream<Instant> lastAuthority = authorities.stream().map(Credentials::end).max(Instant::compareTo).stream();
        return Stream.concat(chain.stream().map(Credentials::end), lastAuthority)
                .min(Instant::compareTo)
                .orElseThrow();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    static List<X509Certificate> certificates(Path file, byte[] text) {
        try {
            return Pem.certificates(text);
        } catch (CertificateException e) {
            throw new BadCertificateException(
                    file + " is damaged or incomplete, or not in PEM format: " + e.getMessage(), e);
        }
    }

    static List<X509Certificate> atLeastOne(Path file, byte[] text) {
        List<X509Certificate> certificates = certificates(file, text);
        if (certificates.isEmpty()) {
            throw new BadCertificateException(file + " holds no certificate in PEM format");
        }
        return certificates;
    }

    static String signatureAlgorithm(PrivateKey key) {
        return "RSA".equals(key.getAlgorithm()) ? "SHA256withRSA" : "SHA256withECDSA";
    }

    private static void requireKey(CertificateFiles files, X509Certificate certificate, PemKeyCertOptions options) {
        PrivateKey key;
        try {
            key = Pem.privateKey(options);
        } catch (Exception e) {
            throw new BadCertificateException(
                    files.keyFile() + " holds no key that can be used. It must be an RSA or EC key in PEM format,"
                            + " without a password: " + e.getMessage(),
                    e);
        }
        if (!belongTogether(key, certificate.getPublicKey())) {
            throw new BadCertificateException(files.keyFile() + " is not the key of " + files.certificateFile()
                    + ": copy both from the same place");
        }
    }

    private static boolean belongTogether(PrivateKey key, PublicKey publicKey) {
        try {
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // One is an RSA key and the other is not.
            return false;
        }
    }

    private static void requireValidNow(Path file, X509Certificate certificate) {
        Instant now = Instant.now();
        Instant begins = certificate.getNotBefore().toInstant();
        Instant ends = certificate.getNotAfter().toInstant();
        if (now.isBefore(begins)) {
            throw new BadCertificateException(file + " is valid only from " + begins
                    + ", and this machine's clock says " + now + ": set the clock, or make a new certificate");
        }
        if (now.isAfter(ends)) {
            throw new BadCertificateException(file + " expired on " + ends + " (this machine's clock says " + now
                    + "): renew it, for example with 'gramme tls renew'");
        }
    }
}
