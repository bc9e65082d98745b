package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import java.util.List;
import java.util.Optional;

/**
 * Tells a node that runs as a Kubernetes pod what to do next. A pod that has received SIGTERM keeps running until it
 * has handed off its data or, if it is only being restarted, until it is its turn.
 *
 * <p>The {@link SizeFollower} decides about once a second. The runtime then commits the ring change or stops the
 * process, and shows operators what is in the way.
 *
 * @param ring the next step towards a ring of the StatefulSet's size: none, create the first ring, commit a change, or
 *     report an obstacle
 * @param mayStop whether this node has received SIGTERM and need not wait any longer
 * @param stopObstacle why this node keeps running after SIGTERM, as text for operators; empty before SIGTERM, and once
 *     it may stop
 * @param stalledLeaves the surplus pods that are down but still in the ring. They can't hand off their data, and
 *     Kubernetes does not start them again, so an operator must act
 * @param readyObstacle why a pod that has just started must not become ready; empty if it may. It is set if the stalled
 *     leaves have taken a majority with them, as after a start with too few pods. Requests then fail, and ready pods
 *     would hide that from the operator
 */
public record FollowDecision(
        RingStep ring,
        boolean mayStop,
        Optional<Rejection> stopObstacle,
        List<NodeId> stalledLeaves,
        Optional<Rejection> readyObstacle) {
    /** Nothing to do, and the node keeps running. */
    public static final FollowDecision NONE =
            new FollowDecision(RingStep.NONE, /* mayStop= */ false, Optional.empty(), List.of(), Optional.empty());

    public static final FollowDecision STOP =
            new FollowDecision(RingStep.NONE, /* mayStop= */ true, Optional.empty(), List.of(), Optional.empty());
}
