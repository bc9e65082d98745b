package dev.gramme.protocol.controlplane.follow;

import java.time.Duration;

/**
 * How long a node waits before it acts, if it was started with {@code --follow}. Such a node makes pods join and leave
 * the ring to match the size (the number of pods) of its Kubernetes StatefulSet, and delays its own stop after SIGTERM
 * until that is safe.
 *
 * @param stableSize how long a size must stay the same before the ring follows it
 * @param stableZones the same for the zones (failure domains) that the pods announce. It is long, so that a rollout
 *     that changes all of them moves data once
 * @param timeout the longest that a terminating pod waits for another member that is down, or for a reliable size,
 *     which tells whether the pod is being restarted or removed
 */
public record FollowTimings(Duration stableSize, Duration stableZones, Duration timeout) {
    public static final FollowTimings DEFAULT =
            new FollowTimings(Duration.ofSeconds(10), Duration.ofMinutes(10), Duration.ofMinutes(10));
}
