package dev.gramme.sim.network;

import dev.gramme.sim.engine.Timeline;

/**
 * How reliable and fast the network is at present.
 *
 * @param dropShare share of messages that get lost
 * @param duplicateShare share of messages that arrive twice
 * @param delayShare share of messages that are late, by {@code meanDelayNanos} on average
 * @param reorders whether messages of one link may overtake each other
 * @param failureNoticeShare share of undeliverable messages of which the sender hears
 * @param lateCopyShare share of delivered messages that arrive again, many seconds later
 * @param highLatency whether every message takes as long as between continents
 */
public record NetworkConditions(
        double dropShare,
        double duplicateShare,
        double delayShare,
        long meanDelayNanos,
        boolean reorders,
        double failureNoticeShare,
        double lateCopyShare,
        boolean highLatency) {
    /** One way; a round trip takes at least 80 ms. */
    static final long MIN_HIGH_LATENCY_NANOS = 40 * Timeline.MILLI;
    /** One way; a round trip takes at most 300 ms. */
    static final long MAX_HIGH_LATENCY_NANOS = 150 * Timeline.MILLI;

    public static final NetworkConditions GOOD = new NetworkConditions(0, 0, 0, 0, false, 1, 0, false);

    /** Returns what high latency adds to a round trip on average. */
    public long addedRoundTripNanos() {
        return highLatency ? MIN_HIGH_LATENCY_NANOS + MAX_HIGH_LATENCY_NANOS : 0;
    }

    /** Returns the time after which a message within one site counts as late. */
    public long timelyHopMillis() {
        return 10 + (highLatency ? MAX_HIGH_LATENCY_NANOS / Timeline.MILLI : 0);
    }

    /** Returns the conditions without their faults. High latency is no fault and stays. */
    public NetworkConditions healed() {
        return new NetworkConditions(0, 0, 0, 0, false, 1, 0, highLatency);
    }

    /** Returns whether every message arrives before a node stops waiting for a healthy peer. */
    boolean isReliable() {
        return dropShare == 0 && !highLatency && (delayShare == 0 || meanDelayNanos <= 5 * Timeline.MILLI);
    }
}
