package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.Topology;

/** Whether a node's process may be announced to those who wait for it. */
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
