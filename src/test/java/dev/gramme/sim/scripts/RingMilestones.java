package dev.gramme.sim.scripts;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** Notes when the first node and the last one reach each phase of a ring change. The order in between is random. */
final class RingMilestones {
    private final int nodes;
    private final Map<Phase, Set<NodeId>> reached = new HashMap<>();
    private final Set<NodeId> settled = new HashSet<>();
    private final Queue<String> unread = new ArrayDeque<>();

    RingMilestones(int nodes) {
        this.nodes = nodes;
    }

    void stored(NodeId node, PersistedTopology topology) {
        if (topology.phase() instanceof Phase phase) {
            note(
                    node,
                    reached.computeIfAbsent(phase, first -> new HashSet<>()),
                    phase.name().toLowerCase(Locale.ROOT));
        } else if (topology.table().settled().version() > 1) {
            note(node, settled, "settled");
        }
    }

    private void note(NodeId node, Set<NodeId> others, String phase) {
        if (others.add(node) && (others.size() == 1 || others.size() == nodes)) {
            unread.add((others.size() == 1 ? "the first node: " : "all nodes: ") + phase);
        }
    }

    /** Returns the lines up to the one that says that all nodes have reached the phase; none before that. */
    List<String> takeUntil(String phase) {
        List<String> taken = new ArrayList<>();
        while (unread.contains("all nodes: " + phase)) {
            taken.add(unread.remove());
        }
        return taken;
    }
}
