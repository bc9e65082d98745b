package dev.gramme.protocol.controlplane.follow;

import java.time.Duration;

/**
 * Holds up the shutdown of a node while the others need it. The control loop decides when the node may stop, but a
 * stuck loop never would, so this class is polled from outside the loops and gives up on them in the end.
 *
 * <p>It counts polls instead of time. After a pause of the whole machine the loops look stuck for a moment, and a pod
 * that stops before it has left the ring is never restarted.
 */
public final class StopWait {
    public static final long POLL_NANOS = 50_000_000;

    private final long maxStuckPolls;
    private long stuckPolls;

    /** @param timeout how long a loop may be stuck without interruption */
    public StopWait(Duration timeout) {
        this.maxStuckPolls = timeout.toNanos() / POLL_NANOS;
    }

    /**
     * Returns whether the node stops now. Call it every {@link #POLL_NANOS}.
     *
     * @param hasFailed whether an error is stopping the node anyway
     * @param mayStop see {@link FollowDecision#mayStop}
     */
    public boolean poll(boolean hasFailed, boolean mayStop, boolean hasStuckLoop) {
        stuckPolls = hasStuckLoop ? stuckPolls + 1 : 0;
        return hasFailed || mayStop || stuckPolls > maxStuckPolls;
    }
}
