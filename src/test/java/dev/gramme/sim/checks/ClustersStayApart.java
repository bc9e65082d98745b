package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.util.List;

/** Checks that nodes of two installations exchange nothing, and that the nodes of one have one id. */
public final class ClustersStayApart extends LiveChecker {

    public ClustersStayApart(Timeline timeline) {
        super(timeline);
    }

    /** Checks a message between installations. A node may ask one that it mistakes for a member, but gets no answer. */
    public void crossed(NodeId from, NodeId to, Message message) {
        judged();
        if (message instanceof Message.KeyReply) {
            addFinding(from + " answered " + to + " of another cluster: " + message);
        }
    }

    public void checkLacks(SimNode node, String foreignBucket) {
        if (node.buckets().containsKey(foreignBucket)) {
            addFinding(node.id() + " has adopted a bucket of another cluster");
        }
    }

    /** Checks a cluster that has healed. */
    public void checkOneId(SimCluster cluster) {
        List<String> ids = cluster.serving().stream()
                .map(process -> process.status().clusterId())
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (ids.size() > 1) {
            addFinding("the members have the cluster ids " + ids);
        }
    }
}
