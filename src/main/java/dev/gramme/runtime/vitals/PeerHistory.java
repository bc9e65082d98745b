package dev.gramme.runtime.vitals;

import dev.gramme.transport.PeerStatus;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Turns one sample per second of the connection to a peer into a {@link Vitals.PeerView}. */
final class PeerHistory {
    /** Far above the round trip of a local network, and below the 200 ms after which TCP repeats a lost packet. */
    private static final long LATE_PING_MILLIS = 150;

    private static final int MIN_SATURATED_SECONDS = 3;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_RESTARTS = 100;
    private static final int RECENT_RESTART_SECONDS = 300;

    private final Samples roundTripNanos = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples troubledNanos = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples avoidedNanos = new Samples(Vitals.WINDOW_SECONDS);
    private final ArrayDeque<Long> restartNanos = new ArrayDeque<>();
    private final Samples pings = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples saturatedBytes = new Samples(Vitals.WINDOW_SECONDS);
    private long sentBytes;
    private long lastRoundTripNanos;
    private long knownBootId;
    private long connections;
    private long downSeconds;

    /**
     * @param bootId of the peer's process; 0 if unknown
     * @param siteMillis the configured round trip to the peer's site; 0 within a site
     */
    Vitals.PeerView sample(PeerStatus status, long bootId, int siteMillis, boolean isAvoided, long nowNanos) {
        if (bootId != 0 && bootId != knownBootId) {
            started(bootId, nowNanos);
        }
        boolean isLate = status.roundTripNanos() >= TimeUnit.MILLISECONDS.toNanos(LATE_PING_MILLIS + 2L * siteMillis);
        boolean wasLost = !status.connected() || (connections > 0 && status.connections() != connections);
        connections = status.connections();
        downSeconds = status.connected() ? 0 : downSeconds + 1;
        troubledNanos.add(isLate || wasLost ? SECOND_NANOS : 0, nowNanos);
        avoidedNanos.add(isAvoided ? SECOND_NANOS : 0, nowNanos);
        pings.add(status.roundTripNanos() == lastRoundTripNanos ? 0 : 1, nowNanos);
        lastRoundTripNanos = status.roundTripNanos();
        if (status.connected()) {
            roundTripNanos.add(status.roundTripNanos(), nowNanos);
        }
        saturatedBytes.add(isLate && status.queuedBytes() > 0 ? status.sentBytes() - sentBytes : 0, nowNanos);
        sentBytes = status.sentBytes();
        return new Vitals.PeerView(
                Math.round(roundTripNanos.median() / 1e4) / 1e2,
                troubledNanos.share(),
                avoidedNanos.share(),
                downSeconds,
                status.connected() ? null : status.lastError(),
                restarts(nowNanos),
                siteMillis,
                pings.sum(),
                saturatedBytes.medianOfPositive(MIN_SATURATED_SECONDS));
    }

    /** The time for which the peer was stopped says nothing about the link. */
    private void started(long bootId, long nowNanos) {
        if (knownBootId != 0) {
            restartNanos.addLast(nowNanos);
            if (restartNanos.size() > MAX_RESTARTS) {
                restartNanos.removeFirst();
            }
        }
        knownBootId = bootId;
        connections = 0;
        downSeconds = 0;
        troubledNanos.clear();
        avoidedNanos.clear();
    }

    /** The oldest first. */
    List<Long> secondsSinceRestarts(long nowNanos) {
        restartNanos.removeIf(nanos -> nowNanos - nanos > Restarts.KEPT_SECONDS * SECOND_NANOS);
        return restartNanos.stream()
                .map(nanos -> (nowNanos - nanos) / SECOND_NANOS)
                .toList();
    }

    private int restarts(long nowNanos) {
        List<Long> ages = secondsSinceRestarts(nowNanos);
        return ages.isEmpty() || ages.getLast() >= Vitals.WINDOW_SECONDS
                ? 0
                : (int) ages.stream()
                        .filter(age -> age <= RECENT_RESTART_SECONDS)
                        .count();
    }
}
