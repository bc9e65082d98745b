package dev.gramme.tls;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The unparsed contents of a directory with a certificate, such as that of {@code --tls} or {@code --cert}.
 * {@link Credentials} parses them, and {@link WatchedCertificates} compares them to notice a renewal.
 *
 * @param certificate of {@code tls.crt}: the certificate, followed by those of intermediate CAs if there are any
 * @param key of {@code tls.key}
 * @param authorities of {@code ca.crt}; empty if there is no such file
 */
public record CertificateFiles(Path directory, Buffer certificate, Buffer key, Buffer authorities) {
    public static final String CERTIFICATE = "tls.crt";
    public static final String KEY = "tls.key";
    public static final String AUTHORITIES = "ca.crt";
    /** The cluster key, if it is kept with the certificate. */
    public static final String CLUSTER_KEY = "cluster.key";

    /** @throws BadCertificateException if the certificate or its key can't be read */
    public static CertificateFiles read(Path directory) {
        Path authorities = directory.resolve(AUTHORITIES);
        return new CertificateFiles(
                directory,
                read(directory, CERTIFICATE),
                read(directory, KEY),
                Files.exists(authorities) ? read(directory, AUTHORITIES) : Buffer.buffer());
    }

    private static Buffer read(Path directory, String name) {
        return readFile(
                directory.resolve(name),
                ". A directory with a certificate holds " + CERTIFICATE + ", " + KEY + " and " + AUTHORITIES
                        + "; 'gramme tls init' makes them. If one file holds the certificate and its key, copy it to both"
                        + " names");
    }

    /**
     * Reads a file alone, such as one with CAs.
     *
     * @throws BadCertificateException if it can't be read
     */
    public static Buffer readFile(Path file) {
        return readFile(file, "");
    }

    /** @param help for the operator if there is no such file */
    private static Buffer readFile(Path file, String help) {
        try {
            return Buffer.buffer(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new BadCertificateException(file + " does not exist" + help, e);
        } catch (AccessDeniedException e) {
            throw new BadCertificateException(
                    "this node may not read " + file + ": give the file to the user that runs the node", e);
        } catch (IOException e) {
            throw new BadCertificateException(file + " can't be read: " + e, e);
        }
    }

    Path certificateFile() {
        return directory.resolve(CERTIFICATE);
    }

    public Path keyFile() {
        return directory.resolve(KEY);
    }

    Path authoritiesFile() {
        return directory.resolve(AUTHORITIES);
    }
}
