package dev.gramme.sim.cluster;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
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
            copies.put(node.id(), node.disk().durable().states(partition -> ring.owns(node.id(), partition)));
        }
        return copies;
    }

    @Override
    public boolean hasOwnedSince(NodeId node, Key key, long nanos) {
        return cluster.rings().since(nanos).allMatch(ring -> ring.owns(node, cluster.partitionOf(key)));
    }
}
