package dev.gramme.sim.faults;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.checks.OnlyOwnersDenyKeys;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * An operator who runs {@code gramme accept-loss}, but only for partitions that the cluster may report as lost, and
 * only after asking each of their owners for a missing key.
 */
final class AcceptedLosses {
    private static final long POLL_NANOS = 50 * Timeline.MILLI;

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
                    readAndAccept(node, partition);
                }
            }
        }
        cluster.timeline().after(POLL_NANOS, () -> keepAccepting(cluster, mayBeLost));
    }

    private static void readAndAccept(SimNode node, int partition) {
        NodeProcess process = node.process();
        if (process != null && process.view().ring().owns(node.id(), partition)) {
            node.run(process, () -> readMissingKey(node, process, partition));
        } else if (process != null && process.topology().owns(node.id(), partition)) {
            // A future owner serves no reads yet.
            return;
        }
        node.cluster().history().tally().excused(OnlyOwnersDenyKeys.class, Excuse.COPIES_LOST);
        node.cluster()
                .timeline()
                .after(POLL_NANOS - 1, () -> node.disk().incompletePartitions().acceptLoss(partition));
    }

    private static void readMissingKey(SimNode node, NodeProcess process, int partition) {
        SimCluster cluster = node.cluster();
        Key key = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> Key.of(Bucket.SIBLINGS, "never written " + number))
                .filter(candidate -> cluster.partitionOf(candidate) == partition)
                .findFirst()
                .orElseThrow();
        Ring ring = process.view().ring();
        process.get(new GetCommand(key, RequestOptions.DEFAULT), outcome -> {
            boolean isAnyIntact = ring.owners(partition).stream()
                    .anyMatch(owner ->
                            cluster.node(owner).disk().incompletePartitions().statusOf(partition) == ReplicaStatus.OK);
            if (!isAnyIntact
                    && node.disk().incompletePartitions().isLost(partition)
                    && ring.equals(process.view().ring())) {
                cluster.denials().answeredInLostPartition(node.id(), key, outcome);
            }
        });
    }
}
