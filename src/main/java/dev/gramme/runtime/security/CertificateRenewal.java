package dev.gramme.runtime.security;

import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.tls.NodeTls;
import dev.gramme.tls.WatchedCertificates;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * Takes up renewed certificates while the node runs. Quarkus's own reloader would read half-written files, and new
 * connections would fail while it replaces the certificate.
 */
@Singleton
public class CertificateRenewal {
    private final Vertx vertx;
    private final NodeMetrics metrics;
    private final NodeCertificates certificates;

    @Inject
    public CertificateRenewal(Vertx vertx, NodeMetrics metrics, NodeCertificates certificates) {
        this.vertx = vertx;
        this.metrics = metrics;
        this.certificates = certificates;
    }

    /**
     * Reads the files from now on regularly.
     *
     * @param onNodesChange called after the certificates for connections between nodes have changed
     */
    public void start(Runnable onNodesChange) {
        certificates.keyFiles().forEach(SecretFiles::warnIfPublic);
        if (certificates.forClients().isPresent()) {
            metrics.gauge(
                    "gramme.tls.certificate.seconds",
                    "Seconds until the first certificate of this node ends",
                    certificates,
                    NodeCertificates::secondsLeft);
            vertx.setPeriodic(
                    WatchedCertificates.REREAD_MILLIS,
                    timer -> vertx.executeBlocking(
                            () -> {
                                reread(onNodesChange);
                                return null;
                            },
                            false));
        }
    }

    private void reread(Runnable onNodesChange) {
        Optional<NodeTls> forNodes = certificates.forNodes();
        certificates.reread();
        if (!certificates.forNodes().equals(forNodes)) {
            onNodesChange.run();
        }
    }
}
