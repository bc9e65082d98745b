package dev.gramme.tls;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A cluster's private CA, with which the {@code gramme tls} commands issue the certificates of nodes and clients. All
 * new keys are EC keys on the curve P-256. A node's certificate carries the {@link NodeName} of its cluster, and a
 * client's does not.
 */
public final class CertificateAuthority {
    /** The private key of the CA. No node needs it. */
    public static final String KEY = "ca.key";

    /** So that machines whose clocks are a little behind accept new certificates at once. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final int SERIAL_BITS = 120;
    /** RFC 5280, appendix A.1 (ub-common-name). OpenSSL refuses longer ones. */
    private static final int MAX_COMMON_NAME = 64;

    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** A new certificate and its key, in PEM format. */
    public record Issued(String certificate, String key) {}

    /** Makes a CA for a cluster. */
    public static CertificateAuthority create(String cluster, Duration life) {
        return create(cluster, Instant.now().minus(BACKDATED), life.plus(BACKDATED));
    }

    static CertificateAuthority create(String cluster, Instant begins, Duration life) {
        KeyPair keys = newKeys();
        BigInteger serial = newSerial();
        // Two CAs of a cluster must differ in their names, or the log could not tell them apart.
        X500Name name = name(shortened(
                "Gramme CA " + serial.mod(BigInteger.ONE.shiftLeft(24)).toString(16) + " of " + cluster));
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name, serial, Date.from(begins), Date.from(begins.plus(life)), name, keys.getPublic());
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(uri(NodeName.ofAuthority(cluster))));
            return new CertificateAuthority(sign(builder, keys.getPublic(), keys.getPrivate()), keys.getPrivate());
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw impossible(e);
        }
    }

    /**
     * Reads {@code ca.crt} and {@code ca.key}.
     *
     * @throws BadCertificateException if there are none, or they can't be used
     */
    public static CertificateAuthority read(Path directory) {
        Path file = directory.resolve(CertificateFiles.AUTHORITIES);
        try {
            PemKeyCertOptions options = new PemKeyCertOptions()
                    .addCertValue(Buffer.buffer(Files.readAllBytes(file)))
                    .addKeyValue(Buffer.buffer(Files.readAllBytes(directory.resolve(KEY))));
            return new CertificateAuthority(
                    Pem.certificates(options.getCertValue().getBytes()).getFirst(), Pem.privateKey(options));
        } catch (IOException e) {
            throw new BadCertificateException(
                    "there is no CA in " + directory + " (" + e + "). Make one with: gramme tls init " + directory
                            + " --hosts HOST,...",
                    e);
        } catch (Exception e) {
            throw new BadCertificateException("the CA in " + directory + " can't be used: " + e.getMessage(), e);
        }
    }

    /** Returns the cluster that this CA was made for; empty if another program made it. */
    public Optional<String> cluster() {
        return NodeName.clusterOf(certificate);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Returns the CA's certificate and key, in PEM format. */
    public Issued text() {
        return issued(certificate, key);
    }

    /**
     * Makes a key and a certificate for one or more nodes.
     *
     * @param hosts the names and addresses at which clients reach them; a name may begin with {@code *.}
     */
    public Issued issue(String cluster, List<String> hosts, Duration life) {
        List<GeneralName> names = new ArrayList<>();
        names.add(uri(NodeName.ofNode(cluster)));
        for (String host : hosts) {
            names.add(new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
        }
        return issue(
                shortened(hosts.getFirst()), names, life, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    }

    /**
     * Makes a key and a certificate for a client.
     *
     * @param name by which it is known; at most {@link #MAX_COMMON_NAME} characters
     */
    public Issued issueForClient(String name, Duration life) {
        return issue(name, List.of(), life, KeyPurposeId.id_kp_clientAuth);
    }

    private Issued issue(String common, List<GeneralName> names, Duration life, KeyPurposeId... purposes) {
        KeyPair keys = newKeys();
        Instant now = Instant.now();
        Instant ends = Collections.min(
                List.of(now.plus(life), certificate.getNotAfter().toInstant()));
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                certificate,
                newSerial(),
                Date.from(now.minus(BACKDATED)),
                Date.from(ends),
                name(common),
                keys.getPublic());
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
            if (!names.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(certificate));
            return issued(sign(builder, keys.getPublic(), key), keys.getPrivate());
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw impossible(e);
        }
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PublicKey subject, PrivateKey signer)
            throws GeneralSecurityException, CertIOException, OperatorCreationException {
        builder.addExtension(
                Extension.subjectKeyIdentifier, false, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subject));
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(
                        new JcaContentSignerBuilder(Credentials.signatureAlgorithm(signer)).build(signer)));
    }

    private static GeneralName uri(String name) {
        return new GeneralName(GeneralName.uniformResourceIdentifier, name);
    }

    private static Issued issued(X509Certificate certificate, PrivateKey key) {
        try {
            return new Issued(Pem.of(certificate), Pem.of(key));
        } catch (GeneralSecurityException e) {
            throw impossible(e);
        }
    }

    private static X500Name name(String common) {
        return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, common).build();
    }

    /** Makes a common name for people. Programs compare the alternative names of nodes, which may be longer. */
    private static String shortened(String name) {
        return name.length() <= MAX_COMMON_NAME ? name : name.substring(0, MAX_COMMON_NAME - 3) + "...";
    }

    private static BigInteger newSerial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS);
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw impossible(e);
        }
    }

    private static IllegalStateException impossible(Exception e) {
        return new IllegalStateException("this Java platform can't make certificates with EC keys", e);
    }
}
