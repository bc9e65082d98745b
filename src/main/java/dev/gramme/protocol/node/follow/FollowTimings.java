package dev.gramme.protocol.node.follow;

import java.time.Duration;

/**
 * How long a node that follows the size of a StatefulSet waits before it acts.
 *
 * @param stableSize how long a size must stay the same before the ring follows it
 * @param stableZones the same for zones. It is long, so that a rollout that changes all of them moves data once
 * @param patience how long a restart waits for an owner that is down, or for a size that it can trust
 */
public record FollowTimings(Duration stableSize, Duration stableZones, Duration patience) {
    public static final FollowTimings DEFAULT =
            new FollowTimings(Duration.ofSeconds(10), Duration.ofMinutes(10), Duration.ofMinutes(10));
}
