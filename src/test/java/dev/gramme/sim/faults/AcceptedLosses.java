package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** An operator who runs {@code gramme accept-loss}, but only for partitions that the cluster may report as lost. */
final class AcceptedLosses {
    private AcceptedLosses() {}

    /** For the disk of a founder, which is the only owner. */
    static void ofAllPartitions(SimCluster cluster) {
        keepAccepting(cluster, () -> IntStream.range(0, cluster.partitions()).toArray());
    }

    /** For a disk that is wiped while a partition has no other complete replica, as in a cluster's first seconds. */
    static void ofPartitionsWithoutWitness(SimCluster cluster, NodeId wiped) {
        Ring ring = cluster.rings().settled();
        int[] partitions = IntStream.range(0, ring.partitions())
                .filter(partition -> ring.owns(wiped, partition) && !hasWitness(cluster, wiped, partition))
                .toArray();
        if (partitions.length > 0) {
            keepAccepting(cluster, () -> partitions);
        }
    }

    /** For members that are being removed by force. Another change may first give them further partitions. */
    static void ofPartitionsOwnedOnlyBy(SimCluster cluster, Set<NodeId> removed) {
        BitSet orphaned = new BitSet();
        keepAccepting(cluster, () -> {
            Ring ring = cluster.rings().settled();
            IntStream.range(0, ring.partitions())
                    .filter(partition -> removed.containsAll(ring.owners(partition)))
                    .forEach(orphaned::set);
            return orphaned.stream().toArray();
        });
    }

    private static boolean hasWitness(SimCluster cluster, NodeId wiped, int partition) {
        return cluster.rings().settled().owners(partition).stream()
                .filter(owner -> !owner.equals(wiped))
                .anyMatch(owner ->
                        !cluster.node(owner).disk().incompletePartitions().isIncomplete(partition));
    }

    private static void keepAccepting(SimCluster cluster, Supplier<int[]> mayBeLost) {
        int[] partitions = mayBeLost.get();
        for (SimNode node : cluster.nodes()) {
            IncompletePartitions marks = node.disk().incompletePartitions();
            for (int partition : partitions) {
                if (marks.isLost(partition)) {
                    cluster.disturbed();
                    marks.acceptLoss(partition);
                }
            }
        }
        cluster.timeline().after(100 * Timeline.MILLI, () -> keepAccepting(cluster, mayBeLost));
    }
}
