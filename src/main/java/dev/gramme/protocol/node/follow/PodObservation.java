package dev.gramme.protocol.node.follow;

/**
 * The facts about a node's own pod that the control plane does not know. The runtime reports them to the {@link
 * SizeFollower} every second.
 *
 * @param isTerminating whether it had received SIGTERM before it read {@code size}
 * @param isComplete whether it is in the ring, and is not rebuilding a lost disk
 * @param isEmpty whether it holds no states, no hints and no unpublished changes
 * @param freeBytes the free space on its disk
 */
public record PodObservation(
        WantedSize size, boolean isTerminating, boolean isComplete, boolean isEmpty, long freeBytes) {
    /** The time between two observations. */
    public static final long INTERVAL_MILLIS = 1_000;
}
