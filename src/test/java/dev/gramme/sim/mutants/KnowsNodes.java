package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** A mutant that looks at a node's disk or clock before it changes an event. */
abstract class KnowsNodes implements Tampering {
    private final Map<NodeId, SimNode> nodes = new HashMap<>();

    @Override
    public void started(SimNode node) {
        nodes.put(node.id(), node);
    }

    final SimNode node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }
}
