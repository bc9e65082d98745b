package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.clients.SingleNodeWriter;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Losses;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * An operator whose cluster began with one node. After losing its disk, that node founds a second cluster, which stays
 * separate unless it is still empty. The operator follows the manual once a node reports that, and does nothing
 * otherwise.
 */
final class SecondFoundings {
    private final SimCluster cluster;
    private final SimNode founder;
    private final BooleanSupplier isHealed;
    private final Predicate<NodeId> isStillNeeded;

    SecondFoundings(SimCluster cluster, SimNode founder, BooleanSupplier isHealed, Predicate<NodeId> isStillNeeded) {
        this.cluster = cluster;
        this.founder = founder;
        this.isHealed = isHealed;
        this.isStillNeeded = isStillNeeded;
    }

    void watch() {
        cluster.timeline().after(Timeline.SECOND, () -> {
            if (founder.process() instanceof NodeProcess process
                    && cluster.history().losses().hasHad(founder.id(), Losses.Kind.WIPED_DISK, /* sinceNanos= */ 0)) {
                inspect(process);
            }
            watch();
        });
    }

    private void inspect(NodeProcess process) {
        if (!process.topology().latest().isOfLoneFounder()) {
            // The second cluster may have grown before a node that was joining the first one has met it.
            cluster.nodes().stream()
                    .filter(node -> refuses(process, node) && hasOnlyFirstRing(node))
                    .forEach(this::replaceDisk);
        } else if (!cluster.rings().settled().lists(founder.id()) && !isStillNeeded.test(founder.id())) {
            endAfterFaults();
        } else if (cluster.nodes().stream().anyMatch(node -> refuses(process, node) && mayNotYield(process, node))) {
            SingleNodeWriter.exportAndImport(cluster, founder);
            cluster.pool().giveSeeds(founder);
            replaceDisk(founder);
        }
    }

    private boolean refuses(NodeProcess process, SimNode other) {
        return other.clusterId() != 0
                && other.clusterId() != founder.clusterId()
                && process.status().rejectedPeers().reasons().containsKey(other.id());
    }

    private static boolean hasOnlyFirstRing(SimNode node) {
        return node.topologyFile().content() instanceof PersistedTopology saved
                && saved.table().settled().isOfLoneFounder()
                && saved.table().proposal() != null;
    }

    private boolean mayNotYield(NodeProcess process, SimNode other) {
        return !founder.disk().visible().partitionsWithStates().isEmpty()
                || (other.topologyFile().content() instanceof PersistedTopology saved
                        && process.view().version().isAheadOf(saved.identity().version()));
    }

    private void replaceDisk(SimNode node) {
        cluster.history().tally().excused(ClusterConverges.class, Excuse.FOUNDED_AGAIN);
        cluster.disturbed();
        node.wipeDisk();
        node.start();
    }

    /** No ring lists the founder, so the two clusters run side by side until the faults are healed. */
    private void endAfterFaults() {
        if (isHealed.getAsBoolean()) {
            cluster.history().tally().excused(ClusterConverges.class, Excuse.FOUNDED_AGAIN);
            // Writes that only this node has went to the new cluster, and end with it.
            cluster.history()
                    .losses()
                    .record(founder.id(), Losses.Kind.SILENT, cluster.timeline().nowNanos());
            cluster.pool().destroy(founder);
        }
    }
}
