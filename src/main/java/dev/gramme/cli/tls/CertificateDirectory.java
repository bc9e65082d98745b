package dev.gramme.cli.tls;

import dev.gramme.tls.BadCertificateException;
import dev.gramme.tls.CertificateAuthority;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tools.NewFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory in which the {@code gramme tls} commands keep the certificates of a cluster:
 *
 * <pre>
 * ca.crt, ca.key, cluster.key    the CA, and the secret that all nodes share
 * HOST/                          tls.crt, tls.key, ca.crt and cluster.key, for a node's --tls
 * clients/NAME/                  tls.crt, tls.key and ca.crt, for a client's --cert</pre>
 *
 * <p>Only the owner may read it. Files are replaced atomically, because a running node may be reading them.
 */
final class CertificateDirectory {
    private static final Duration AUTHORITY_LIFE = Duration.ofDays(3_650);
    private static final int CLUSTER_KEY_BYTES = 32;
    /** A host name or address, perhaps with {@code *} in place of the first label. */
    private static final Pattern NAME = Pattern.compile("(\\*\\.)?[A-Za-z0-9_:][A-Za-z0-9_.:-]*");

    private static final Pattern CLIENT_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final String CLIENTS = "clients";
    /** Added to every certificate, so that commands on the node's own machine can connect. */
    private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

    private final Path directory;

    CertificateDirectory(Path directory) {
        this.directory = directory;
    }

    /**
     * Makes a CA, and a cluster key if there is none: a cluster that gets another CA keeps its key. The CA's
     * certificate comes last, so that an interrupted call can be repeated.
     */
    void create(String cluster) throws IOException {
        if (Files.exists(directory.resolve(CertificateAuthority.KEY))
                && Files.exists(directory.resolve(CertificateFiles.AUTHORITIES))) {
            throw new BadCertificateException(
                    directory + " already holds a CA. To issue certificates for more hosts: gramme tls add " + directory
                            + " --hosts HOST,...");
        }
        Files.createDirectories(directory, NewFile.permissions(directory, "rwx------"));
        Path clusterKey = directory.resolve(CertificateFiles.CLUSTER_KEY);
        if (!Files.exists(clusterKey)) {
            byte[] key = new byte[CLUSTER_KEY_BYTES];
            new SecureRandom().nextBytes(key);
            write(clusterKey, Base64.getEncoder().encodeToString(key) + "\n");
        }
        CertificateAuthority.Issued authority =
                CertificateAuthority.create(cluster, AUTHORITY_LIFE).text();
        write(directory.resolve(CertificateAuthority.KEY), authority.key());
        write(directory.resolve(CertificateFiles.AUTHORITIES), authority.certificate());
    }

    /**
     * Checks the names of a host.
     *
     * @param host its name, perhaps followed by further names and addresses, separated by {@code +}
     */
    static List<String> names(String host) {
        List<String> names = new ArrayList<>(List.of(host.strip().split("\\+", -1)));
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new BadCertificateException("'" + name + "' is not the name or address of a host");
            }
        }
        LOCAL.stream().filter(name -> !names.contains(name)).forEach(names::add);
        return names;
    }

    Path of(String host) {
        return directory.resolve(host.toLowerCase(Locale.ROOT).replace("*.", "").replace(':', '-'));
    }

    List<Path> hosts() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(host -> Files.exists(host.resolve(CertificateFiles.CERTIFICATE)))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Makes the files of a host, or replaces them.
     *
     * @param names under which the host is reached
     */
    void issue(Path host, List<String> names, Duration life) throws IOException {
        CertificateAuthority authority = CertificateAuthority.read(directory);
        String cluster = authority
                .cluster()
                .orElseThrow(() -> new BadCertificateException(
                        "the CA in " + directory + " was not made by 'gramme tls init', and does not name a cluster"));
        save(host, authority.issue(cluster, names, life), CertificateFiles.AUTHORITIES, CertificateFiles.CLUSTER_KEY);
    }

    /** Returns the directories of all clients; each has the name of its client. */
    List<Path> clients() throws IOException {
        Path all = directory.resolve(CLIENTS);
        return Files.exists(all) ? new CertificateDirectory(all).hosts() : List.of();
    }

    /**
     * Makes the files of a client, or replaces them.
     *
     * @return their directory
     */
    Path issueForClient(String name, Duration life) throws IOException {
        if (!CLIENT_NAME.matcher(name).matches()) {
            throw new BadCertificateException(
                    "a client's name has 1 to 64 letters, digits, dots, dashes, underscores or"
                            + " at signs, and begins with a letter or digit, not '" + name + "'");
        }
        Path client = directory.resolve(CLIENTS).resolve(name);
        save(client, CertificateAuthority.read(directory).issueForClient(name, life), CertificateFiles.AUTHORITIES);
        return client;
    }

    /** @param shared the files to copy from this directory */
    private void save(Path target, CertificateAuthority.Issued issued, String... shared) throws IOException {
        Files.createDirectories(target, NewFile.permissions(target, "rwx------"));
        write(target.resolve(CertificateFiles.KEY), issued.key());
        write(target.resolve(CertificateFiles.CERTIFICATE), issued.certificate());
        for (String name : shared) {
            // A cluster key may have any bytes, and this character set keeps them.
            write(target.resolve(name), Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1));
        }
    }

    private static void write(Path file, String text) throws IOException {
        Path written = file.resolveSibling("." + file.getFileName() + ".new");
        NewFile.writeAtomically(
                file, written, text, StandardCharsets.ISO_8859_1, NewFile.permissions(file, "rw-------"));
    }
}
