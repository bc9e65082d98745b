package dev.gramme.protocol.controlplane.follow;

/**
 * The facts about a node's own Kubernetes pod that only the runtime can find out. It reports them every second to the
 * {@link SizeFollower}, which makes pods join and leave the ring as their StatefulSet is scaled, and decides when a pod
 * may stop.
 *
 * @param size the number of pods that the StatefulSet asks for, as the pod has just read it
 * @param isTerminating whether the pod had received SIGTERM before it read {@code size}. Only a size that was read
 *     afterwards tells a scale-down from a restart
 * @param isComplete whether it is in the ring, and is not rebuilding a lost disk. A rebuild needs all other owners, so
 *     they delay their restarts meanwhile, and no resize begins
 * @param isEmpty whether it has nothing left to hand off: no keys, no hints, and no updates for an index or a change
 *     stream. A surplus pod must not stop before that, because nothing starts it again
 * @param freeBytes the free space on its disk
 */
public record PodObservation(
        WantedSize size, boolean isTerminating, boolean isComplete, boolean isEmpty, long freeBytes) {
    /** The time between two observations. */
    public static final long INTERVAL_MILLIS = 1_000;
}
