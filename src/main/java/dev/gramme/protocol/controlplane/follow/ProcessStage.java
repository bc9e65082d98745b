package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.Topology;

/**
 * Whether a node's process takes requests yet, for the code that waits for its start. A recovered node is still {@link
 * #STARTING} until it has a ring (a version above 0), because it can route no request without one.
 */
public enum ProcessStage {
    STARTING,
    READY,
    STOPPING;

    /** @param isRecovered whether the node has replayed its log, and knows whether clients need access keys */
    public static ProcessStage of(boolean isStopping, boolean isRecovered, Topology topology) {
        if (isStopping) {
            return STOPPING;
        }
        return isRecovered && topology.settled().version() > 0 ? READY : STARTING;
    }
}
