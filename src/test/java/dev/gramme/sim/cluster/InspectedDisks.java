package dev.gramme.sim.cluster;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows {@link Losses} what the disks of a simulated cluster hold. */
record InspectedDisks(SimCluster cluster) implements Losses.Disks {
    @Override
    public Holdings heldBy(NodeId node) {
        return cluster.node(node).disk().holdings(partition -> true);
    }

    @Override
    public SortedMap<NodeId, Holdings> ofOwners() {
        Ring ring = cluster.rings().settled();
        SortedMap<NodeId, Holdings> copies = new TreeMap<>();
        for (SimNode node : cluster.nodes()) {
            copies.put(node.id(), node.disk().keptStates(partition -> ring.owns(node.id(), partition)));
        }
        return copies;
    }

    @Override
    public boolean hasOwnedSince(NodeId node, Key key, long nanos) {
        return cluster.rings().since(nanos).allMatch(ring -> ring.owns(node, cluster.partitionOf(key)));
    }

    @Override
    public boolean hadSoleOwnersSince(long nanos) {
        return cluster.rings().since(nanos).anyMatch(ring -> ring.owners(0).size() == 1);
    }

    @Override
    public boolean agreeOn(Key key) {
        Ring ring = cluster.rings().settled();
        // A backup or a removed member may bring a lost version back at any time.
        if (cluster.scenario().has(Fault.RESTORE_BACKUP)
                || !cluster.history().losses().removed().isEmpty()
                || cluster.serving().stream().anyMatch(any -> any.topology().target() != null)) {
            return false;
        }
        int partition = cluster.partitionOf(key);
        VersionSet agreed =
                cluster.node(ring.owners(partition).getFirst()).disk().durable().state(key);
        for (SimNode node : cluster.nodes()) {
            boolean isOwner = ring.owns(node.id(), partition);
            VersionSet expected = isOwner ? agreed : VersionSet.EMPTY;
            if (!node.disk().durable().state(key).equals(expected)
                    || !node.disk().visible().state(key).equals(expected)
                    || (isOwner
                            && (!node.isUp()
                                    || node.disk().incompletePartitions().isIncomplete(partition)))) {
                return false;
            }
        }
        return Register.of(agreed).lock() == null;
    }
}
