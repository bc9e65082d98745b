package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The ring and the nodes as gossip shows them to this node. Gossip lags, so the {@link SizeFollower} also polls the
 * other nodes.
 *
 * @param topology its settled ring has version 0 if there is none
 * @param descriptors the nodes' descriptors
 * @param liveness of all known nodes, in the ring or not
 * @param hasSites whether zones are data centres
 */
public record KnownCluster(
        Topology topology,
        SortedMap<NodeId, MemberDescriptor> descriptors,
        SortedMap<NodeId, Liveness> liveness,
        boolean hasSites) {
    boolean hasRing() {
        return topology.settled().version() > 0;
    }

    public boolean isUp(NodeId id) {
        return liveness.getOrDefault(id, Liveness.DOWN).state() == Liveness.State.UP;
    }

    public boolean isDown(NodeId id) {
        return liveness.getOrDefault(id, Liveness.DOWN).state() == Liveness.State.DOWN;
    }

    /** Whether the node has said that its disk takes no writes. */
    public boolean isFull(NodeId id) {
        return descriptors.get(id) instanceof MemberDescriptor descriptor && !descriptor.writable();
    }

    /**
     * Whether a node is up and has not decided to stop. Gossip still shows a pod as up for a moment after that
     * decision. Another owner that relied on gossip would stop too, and take a second replica away.
     *
     * @param answer its answer to the latest poll; null if there was none
     */
    boolean isPresent(NodeId id, @Nullable PodStatus answer) {
        return isUp(id) && answer != null && answer.stage() != PodStatus.Stage.STOPPING;
    }

    /** How far each node is with the ring change. */
    public List<TransitionProgress> progress() {
        return descriptors.values().stream().map(MemberDescriptor::progress).toList();
    }
}
