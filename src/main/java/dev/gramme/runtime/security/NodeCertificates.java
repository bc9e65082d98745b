package dev.gramme.runtime.security;

import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.tls.BadCertificateException;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.ClientTrust;
import dev.gramme.tls.Credentials;
import dev.gramme.tls.NodeTls;
import dev.gramme.tls.RenewedKeys;
import dev.gramme.tls.WatchedCertificates;
import io.vertx.core.buffer.Buffer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The certificates of this node: one for the other nodes, and one for clients, which may be the same. */
@Singleton
public class NodeCertificates {
    /** An operator is told this long before a certificate ends. */
    private static final Duration NOTICE = Duration.ofDays(14);

    private final Optional<WatchedCertificates<CertificateFiles, NodeTls>> forNodes;
    private final Optional<WatchedCertificates<CertificateFiles, Credentials>> onlyForClients;
    private final Optional<WatchedCertificates<Buffer, ClientTrust>> clientTrust;
    private final Optional<RenewedKeys> keysForClients;

    /**
     * Reads the configured files.
     *
     * @throws dev.gramme.tls.BadCertificateException if they can't be used
     */
    @Inject
    public NodeCertificates(NodeConfig config) {
        String cluster = config.get(Settings.CLUSTER);
        forNodes = config.get(Settings.TLS)
                .map(directory -> new WatchedCertificates<>(
                        Path.of(directory), CertificateFiles::read, files -> NodeTls.of(files, cluster)));
        onlyForClients = config.get(Settings.HTTP_TLS)
                .map(directory ->
                        new WatchedCertificates<>(Path.of(directory), CertificateFiles::read, Credentials::of));
        clientTrust = config.get(Settings.CLIENT_CA)
                .map(Path::of)
                .map(file -> new WatchedCertificates<>(
                        file, CertificateFiles::readFile, text -> ClientTrust.of(file, text)));
        if (clientTrust.isPresent() && forClients().isEmpty()) {
            throw new BadCertificateException(
                    "--client-ca needs --tls or --http-tls: clients show certificates by TLS only");
        }
        keysForClients = forClients().map(RenewedKeys::new);
    }

    /** The certificate for connections between nodes; nothing without TLS. */
    public Optional<NodeTls> forNodes() {
        return forNodes.map(WatchedCertificates::current);
    }

    /** The certificate of the REST API; nothing without TLS. */
    public Optional<Credentials> forClients() {
        return onlyForClients
                .map(WatchedCertificates::current)
                .or(() -> forNodes().map(NodeTls::credentials));
    }

    /** The CAs that vouch for clients; nothing if clients are known by secrets and tokens alone. */
    public Optional<ClientTrust> clientTrust() {
        return clientTrust.map(WatchedCertificates::current);
    }

    /** The key of the REST API. It changes with {@link #reread}. Nothing without TLS. */
    Optional<RenewedKeys> keysForClients() {
        return keysForClients;
    }

    /** Reads the files again, and uses them if they have changed. */
    void reread() {
        Optional<Credentials> before = forClients();
        forNodes.ifPresent(WatchedCertificates::reread);
        onlyForClients.ifPresent(WatchedCertificates::reread);
        clientTrust.ifPresent(WatchedCertificates::reread);
        forClients()
                .filter(now -> !before.equals(Optional.of(now)))
                .ifPresent(now -> keysForClients.orElseThrow().renew(now));
    }

    private Stream<Credentials> inUse() {
        return Stream.of(forNodes().map(NodeTls::credentials), forClients())
                .flatMap(Optional::stream)
                .distinct();
    }

    /** Returns the files with the private keys. */
    List<Path> keyFiles() {
        return inUse().map(credentials -> credentials.files().keyFile()).toList();
    }

    /** Returns the seconds until the first certificate in use ends; negative if it has ended. */
    double secondsLeft() {
        Instant now = Instant.now();
        return inUse().mapToDouble(
                        credentials -> Duration.between(now, credentials.ends()).toSeconds())
                .min()
                .orElse(Double.NaN);
    }

    /** Says which certificates end soon, and which files can't be used; one line each. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        Instant soon = Instant.now().plus(NOTICE);
        inUse().filter(credentials -> credentials.ends().isBefore(soon))
                .map(credentials -> "the certificate in " + credentials.files().directory() + " ends on "
                        + credentials.ends() + ": renew it")
                .forEach(problems::add);
        clientTrust()
                .filter(trust -> trust.ends().isBefore(soon))
                .map(trust -> "the last CA in the file of --client-ca ends on " + trust.ends() + ": replace it")
                .ifPresent(problems::add);
        Stream.of(
                        forNodes.map(WatchedCertificates::problem),
                        onlyForClients.map(WatchedCertificates::problem),
                        clientTrust.map(WatchedCertificates::problem))
                .flatMap(Optional::stream)
                .filter(problem -> !problem.isEmpty())
                .forEach(problems::add);
        return problems;
    }
}
