package dev.gramme.protocol.node.follow;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.message.MemberRecord;
import dev.gramme.protocol.message.PodStatus;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The control plane's knowledge of the ring and the nodes, as an input of the {@link SizeFollower}.
 *
 * @param liveness of all known nodes, in the ring or not
 * @param hasSites whether zones are data centres
 */
public record KnownCluster(
        Topology topology,
        SortedMap<NodeId, MemberRecord> records,
        SortedMap<NodeId, Liveness> liveness,
        boolean hasSites) {
    boolean hasRing() {
        return topology.settled().version() > 0;
    }

    boolean isUp(NodeId id) {
        return liveness.getOrDefault(id, Liveness.DOWN).state() == Liveness.State.UP;
    }

    boolean isDown(NodeId id) {
        return liveness.getOrDefault(id, Liveness.DOWN).state() == Liveness.State.DOWN;
    }

    /** Whether the node runs a version that answers no polls. */
    boolean isOlder(NodeId id) {
        MemberRecord record = records.get(id);
        return record != null && record.wireFormat() < Formats.FOLLOWING;
    }

    /** Whether a node serves and will go on, given its answer to a poll. */
    boolean isPresent(NodeId id, @Nullable PodStatus answer) {
        return isUp(id) && (answer == null ? isOlder(id) : answer.stage() != PodStatus.Stage.STOPPING);
    }
}
