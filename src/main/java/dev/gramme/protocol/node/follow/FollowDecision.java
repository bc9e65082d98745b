package dev.gramme.protocol.node.follow;

import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * The result of one poll of the {@link SizeFollower}: what to do about the ring, and whether the node may stop.
 *
 * @param mayStop whether it has received SIGTERM, and need not wait any longer
 * @param stopObstacle what it waits for after SIGTERM; otherwise empty
 * @param stalledLeaves the members that are no longer wanted, and are down
 */
public record FollowDecision(RingStep ring, boolean mayStop, String stopObstacle, List<NodeId> stalledLeaves) {
    public static final FollowDecision NONE = new FollowDecision(RingStep.NONE, false, "", List.of());
}
