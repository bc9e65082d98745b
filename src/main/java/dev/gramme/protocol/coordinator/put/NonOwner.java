package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import java.util.List;

/**
 * The kinds of nodes that refuse a put because they do not own the key. Members go from one ring to the next one after
 * the other, so a node may be right about that and count for the put all the same.
 */
enum NonOwner {
    /** The node has given the partition away, and the change of the ring has ended there: its place needs no copy. */
    FORMER_OWNER,
    /** The node is to own the key, but has not heard of the change yet: it will take the version in a moment. */
    FUTURE_OWNER,
    /** The node does not take the version, for whatever reason. */
    OTHER;

    /**
     * @param asked the node, and the role in which it was sent the version
     * @param quorums the sets of owners that the put counts
     * @param topology of the coordinator, now
     */
    static NonOwner of(PreferenceList.Entry asked, List<List<NodeId>> quorums, Topology topology, int partition) {
        NodeId node = asked.node();
        if (quorums.size() == 1
                && quorums.get(0).equals(topology.settled().owners(partition))
                && asked.isPrimary()
                && !topology.owns(node, partition)) {
            // It owned the key by the other ring of a change that has ended here.
            return FORMER_OWNER;
        }
        if (quorums.size() == 2
                && quorums.get(0).contains(node)
                && !quorums.get(1).contains(node)) {
            // The change can be withdrawn until this node reads from the new owners. Before that, the node has merely
            // lost its disk.
            return topology.readRing().owners(partition).equals(quorums.get(1)) ? FORMER_OWNER : OTHER;
        }
        Ring target = topology.target();
        if (target == null || !target.members().containsKey(node)) {
            return OTHER;
        }
        boolean isNewOwner = target.owns(node, partition) && !topology.settled().owns(node, partition);
        boolean isJoining = !topology.settled().members().containsKey(node);
        return isNewOwner || isJoining ? FUTURE_OWNER : OTHER;
    }
}
