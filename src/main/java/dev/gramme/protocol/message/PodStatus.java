package dev.gramme.protocol.message;

/**
 * The state that a node reports in a {@link Message.PodPoll}. On Kubernetes, nodes can follow the size of their
 * StatefulSet, joining and leaving the ring as it is scaled. They poll each other for this to coordinate that.
 *
 * @param size the size that it has just read; {@link #UNKNOWN_SIZE} if it can't read one, or follows none
 * @param isComplete whether it is in the ring, and is not rebuilding a lost disk
 * @param freeBytes the free space on its disk
 */
public record PodStatus(int size, Stage stage, boolean hasRing, boolean isComplete, long freeBytes) {
    public static final int UNKNOWN_SIZE = -1;

    public PodStatus withStage(Stage next) {
        return new PodStatus(size, next, hasRing, isComplete, freeBytes);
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
