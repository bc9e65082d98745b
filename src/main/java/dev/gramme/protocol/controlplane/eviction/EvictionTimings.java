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
     * and forth.
     */
    Duration probation(Eviction eviction) {
        return eviction.isAutomatic() && evicts() ? evictAfter : rejoinAfter;
    }
}
