package dev.gramme.runtime;

import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.beans.ClusterTraffic;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.traffic.ClusterTop;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.Config;

/**
 * Offers the parts of the running node as CDI beans, which is how the HTTP layer gets them. Four are named after
 * concepts of the Dynamo paper: ring, coordinator, vector clock and anti-entropy. Some parts implement their interface
 * directly: for example, {@code loops}, the queues that serve the partitions, are the coordinator, and {@code control},
 * which runs membership, administers the ring.
 *
 * <p>CDI asks for a bean when it is first used. If the node does not run yet, that use fails with
 * {@link NotReadyException}, and CDI asks again at the next one.
 */
@Singleton
final class NodeBeans {
    private final GrammeNode node;

    NodeBeans(GrammeNode node) {
        this.node = node;
    }

    /** Static, because the node itself needs the settings. */
    @Produces
    @Singleton
    static NodeConfig config(Config config) {
        return NodeConfig.of(config);
    }

    @Produces
    @ApplicationScoped
    @Named("coordinator")
    RequestCoordinator coordinator() {
        return node.running().parts.loops;
    }

    @Produces
    @ApplicationScoped
    @Named("ring")
    RingAdmin ring() {
        return node.running().parts.control;
    }

    @Produces
    @ApplicationScoped
    Buckets buckets() {
        return node.running().buckets();
    }

    @Produces
    @ApplicationScoped
    AccessKeys accessKeys() {
        return node.running().accessKeys();
    }

    @Produces
    @ApplicationScoped
    @Named("vectorClock")
    VectorClocks vectorClock() {
        return node.running().vectorClocks();
    }

    @Produces
    @ApplicationScoped
    @Named("antiEntropy")
    AntiEntropy antiEntropy() {
        return node.running().parts.antiEntropy;
    }

    @Produces
    @ApplicationScoped
    BulkDeletes bulkDeletes() {
        return node.running().parts.bulkDeletes;
    }

    @Produces
    @ApplicationScoped
    Changes changes() {
        return node.running().parts.changes;
    }

    @Produces
    @ApplicationScoped
    TransactionCoordinator transactions() {
        return node.running().transactions();
    }

    @Produces
    @ApplicationScoped
    ClusterLoad load() {
        return node.running().parts.reports;
    }

    @Produces
    @ApplicationScoped
    ClusterReports reports() {
        return node.running().parts.reports;
    }

    @Produces
    @ApplicationScoped
    ClusterTraffic traffic(ClusterReports reports) {
        return new ClusterTop(reports);
    }

    @Produces
    @ApplicationScoped
    Backups backups() {
        return node.running().backups();
    }
}
