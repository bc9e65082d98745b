package dev.gramme.sim.cluster;

import dev.gramme.model.item.ProposedItemWrite;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Records to which proposers one process has forwarded the writes that return an item, and when it suspected them. */
final class ForwardedWrites {
    private final SimCluster cluster;

    /** By the write's idempotency key. */
    private final Map<Bytes, Set<SimNode>> proposers = new HashMap<>();

    /** When the last view was replaced in which a node was not readable. */
    private final Map<NodeId, Long> suspectedUntilNanos = new HashMap<>();

    ForwardedWrites(SimCluster cluster) {
        this.cluster = cluster;
    }

    void sent(NodeId to, Message message) {
        if (message instanceof Message.CoordinatePut forwarded
                && forwarded.command() instanceof PutCommand put
                && ProposedItemWrite.returnsItem(put.action())
                && cluster.node(to).isUp()) {
            proposers
                    .computeIfAbsent(put.action().idempotencyKey(), first -> new HashSet<>())
                    .add(cluster.node(to));
        }
    }

    void viewReplaced(ClusterView before) {
        for (SimNode node : cluster.nodes()) {
            if (!before.isReadable(node.id())) {
                suspectedUntilNanos.put(node.id(), cluster.timeline().nowNanos());
            }
        }
    }

    boolean hasProposerFailed(Bytes idempotencyKey, long sinceNanos, ClusterView view) {
        return proposers.getOrDefault(idempotencyKey, Set.of()).stream()
                .anyMatch(proposer -> !(proposer.process() instanceof NodeProcess running)
                        || running.startedNanos() > sinceNanos
                        || !view.isReadable(proposer.id())
                        || suspectedUntilNanos.getOrDefault(proposer.id(), Long.MIN_VALUE) >= sinceNanos);
    }
}
