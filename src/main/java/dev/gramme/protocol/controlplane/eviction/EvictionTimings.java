package dev.gramme.protocol.controlplane.eviction;

import dev.gramme.model.ring.Eviction;
import java.time.Duration;

/**
 * How long the members wait before they act without an operator.
 *
 * @param evictAfter how long a member must be down to be evicted, and then up to rejoin; zero never evicts
 * @param rejoinAfter how long a member that an operator has evicted must be up to rejoin
 */
public record EvictionTimings(Duration evictAfter, Duration rejoinAfter) {
    public static EvictionTimings of(Duration evictAfter) {
        return new EvictionTimings(evictAfter, Duration.ofMinutes(1));
    }

    boolean evicts() {
        return !evictAfter.isZero();
    }

    /**
     * How long an evicted member must be up before it rejoins, so that one that keeps failing does not move data back
     * and forth. This node may have no {@code evictAfter} although others have evicted the member automatically. It
     * then uses {@code rejoinAfter}, because a period of zero would let the member in at once.
     */
    Duration probation(Eviction eviction) {
        return eviction.isAutomatic() && evicts() ? evictAfter : rejoinAfter;
    }
}
