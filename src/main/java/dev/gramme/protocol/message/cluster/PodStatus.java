package dev.gramme.protocol.message.cluster;

import dev.gramme.protocol.message.Message;

/**
 * The state that a node reports in a {@link Message.PodPoll}. With {@code --follow}, a cluster scales itself to a
 * <i>size</i>, the number of nodes that an operator has set in a Kubernetes StatefulSet or in a file. The nodes poll
 * each other to agree on that size, and on who may join, leave or restart next.
 *
 * @param size the size that it has just read; {@link #UNKNOWN_SIZE} if it can't read one, or follows none
 * @param stage whether it is running, or how far it has come in shutting down
 * @param hasRing whether it knows a ring yet. Pod 0 creates the first ring only if no pod does, or it would found a
 *     second cluster after losing its disk
 * @param isComplete whether it is in the ring, and is not rebuilding a lost disk. Other owners of its partitions put
 *     off their restarts during a rebuild, which needs them
 * @param freeBytes the free space on its disk
 * @param wantedReplicas its {@code --follow-replicas}; 0 if it has none
 */
public record PodStatus(
        int size, Stage stage, boolean hasRing, boolean isComplete, long freeBytes, int wantedReplicas) {
    public static final int UNKNOWN_SIZE = -1;

    public PodStatus withStage(Stage next) {
        return new PodStatus(size, next, hasRing, isComplete, freeBytes, wantedReplicas);
    }

    /** The order of the constants is part of the wire format. */
    public enum Stage {
        RUNNING,
        /** It has received SIGTERM, and stays until it has handed off its data. */
        LEAVING,
        /** It has received SIGTERM, and waits for its turn to restart. */
        WAITING,
        /** It has decided to stop. */
        STOPPING
    }
}
