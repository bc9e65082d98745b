package dev.gramme.protocol.clock;

import dev.gramme.model.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the members' clocks from earlier polls, so that a lasting difference causes one poll instead of one at
 * every check. Not thread-safe.
 */
final class KnownClocks {
    /** Smaller changes of a reading or a round trip are noise. */
    private static final long NOISE_MILLIS = 25;

    /** Stands in for the shortest round trip to a member until one is shorter. */
    private static final long FAR_TRIP_MILLIS = 400;

    private final Map<NodeId, Reading> polled = new LinkedHashMap<>();
    private final Map<NodeId, Long> shortestTripMillis = new LinkedHashMap<>();
    private List<NodeId> members = List.of();

    /** Returns whether the members have changed. If so, it forgets the readings, because the median may be another. */
    boolean retain(List<NodeId> present) {
        if (members.equals(present)) {
            return false;
        }
        members = present;
        polled.clear();
        shortestTripMillis.keySet().retainAll(present);
        return true;
    }

    /**
     * Notes a round trip, and returns whether it was prompt. The shortest known trip grows by 1 ms with each call, in
     * case the link has become slower.
     */
    boolean noteTrip(NodeId member, long tripMillis) {
        long shortest = Math.min(tripMillis, shortestTripMillis.getOrDefault(member, FAR_TRIP_MILLIS) + 1);
        shortestTripMillis.put(member, shortest);
        return tripMillis <= shortest + NOISE_MILLIS;
    }

    void remember(Map<NodeId, Reading> readings) {
        polled.putAll(readings);
    }

    void forgetReadings() {
        polled.clear();
    }

    boolean knows(NodeId member) {
        return polled.containsKey(member);
    }

    /**
     * Whether the reading suggests that a poll would change this node's time, although the last one did not.
     *
     * @param hasTimeMoved whether the last poll moved this node's time. The members were then about to move theirs, so
     *     one that shows the same time as in that poll may have moved back.
     */
    boolean isNews(NodeId member, Reading reading, Reading own, boolean hasTimeMoved) {
        Reading last = polled.get(member);
        // This machine's clock was overruled, but a further member agrees with it now, so it may have a majority.
        if (own.time() != own.clock()
                && reading.vouchesFor(own.clock())
                && (last == null || !last.vouchesFor(own.clock()))) {
            return true;
        }
        long ahead = reading.aheadOf(own.time());
        long knownAhead = last == null ? 0 : last.aheadOf(own.time());
        if (Math.abs(ahead) > ClusterTime.PRECISION_MILLIS
                && Long.signum(ahead) * (ahead - knownAhead) > NOISE_MILLIS) {
            return true;
        }
        // A member that has corrected its time may have seen clocks that this node has not.
        return timesDiffer(reading, own) && (last == null || hasTimeMoved || timesDiffer(reading, last));
    }

    private static boolean timesDiffer(Reading one, Reading other) {
        return Math.abs(one.time() - other.time())
                > ClusterTime.PRECISION_MILLIS + one.errorMillis() + other.errorMillis();
    }
}
