package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.SimDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that a node gives up an unreadable file only if the partition has other owners, and none of them has been
 * unreadable or incomplete ever since the sector went bad. Later trouble may have come after that owner's answer.
 */
public final class LossesHaveWitnesses extends LiveChecker {
    private record Copy(NodeId owner, int partition) {}

    private final SimCluster cluster;
    private final Map<Copy, Long> lossesAtFirst = new HashMap<>();

    public LossesHaveWitnesses(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void sectorWentBad(int partition) {
        for (SimNode node : cluster.nodes()) {
            IncompletePartitions incomplete = node.disk().incompletePartitions();
            if (incomplete.isIncomplete(partition)) {
                lossesAtFirst.put(new Copy(node.id(), partition), incomplete.lossOf(partition));
            }
        }
    }

    public void setsAside(SimNode node, int partition) {
        judged();
        Topology topology = Objects.requireNonNull(node.process()).topology();
        List<NodeId> others = topology.settled().owners(partition).stream()
                .filter(owner -> !owner.equals(node.id()) && topology.serves(owner))
                .toList();
        if (others.isEmpty() || others.stream().anyMatch(owner -> isUnwell(new Copy(owner, partition)))) {
            addFinding(node.id() + " gave up partition " + partition + ", though its other owners " + others
                    + " could not vouch for it");
        }
    }

    private boolean isUnwell(Copy copy) {
        SimDisk disk = cluster.node(copy.owner).disk();
        return disk.readErrors().hasBadSector(copy.partition)
                || Objects.equals(
                        lossesAtFirst.get(copy), disk.incompletePartitions().lossOf(copy.partition));
    }
}
