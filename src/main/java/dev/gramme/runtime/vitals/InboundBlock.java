package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.transport.PeerStatus;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recognises that the other members can't connect to this node, as behind a firewall. Replies travel over their
 * sender's connection, so such a node gets none, and fails its requests.
 *
 * <p>The sign is that most other members answer this node's pings, which dead or frozen ones don't, while neither their
 * messages nor their own pings arrive. Every answered ping has arrived somewhere, so this can't hold for all nodes at
 * once. Messages alone would not do, because most members of a large, idle cluster have nothing to say to each other.
 *
 * <p>In a large cluster, quiet links take turns to be pinged. Pings are therefore counted over whole rounds, and the
 * decision waits until each link has had its turn.
 */
final class InboundBlock {
    /** Several times as long as a peer waits between two attempts to connect. */
    private static final int TIMEOUT_SAMPLES = 6;

    private static final int PING_SECONDS = 4;
    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private Samples pings = new Samples(PING_SECONDS);
    private int windowSeconds = PING_SECONDS;
    private Map<NodeId, PeerStatus> before = Map.of();
    private int samplesInARow;

    /**
     * Takes one sample per second of the other members of the ring, and returns whether this node is blocked.
     *
     * @param roundSeconds the time between two pings of a quiet link
     */
    boolean sample(Map<NodeId, PeerStatus> members, long receivedPings, int roundSeconds, long nowNanos) {
        int rounds = Math.ceilDiv(PING_SECONDS, roundSeconds);
        if (windowSeconds != rounds * roundSeconds) {
            windowSeconds = rounds * roundSeconds;
            pings = new Samples(windowSeconds);
            samplesInARow = 0;
        }
        pings.addGrowth(receivedPings, nowNanos);
        long oneWay = members.entrySet().stream()
                .filter(member -> isOneWay(before.get(member.getKey()), member.getValue()))
                .count();
        before = members;
        boolean lacksPings = 2 * pings.sum() < (long) rounds * members.size();
        samplesInARow = lacksPings && 2 * oneWay > members.size() ? samplesInARow + 1 : 0;
        return samplesInARow >= TIMEOUT_SAMPLES + roundSeconds - 1;
    }

    private static boolean isOneWay(@Nullable PeerStatus last, PeerStatus now) {
        return last != null
                && now.connected()
                && now.connections() == last.connections()
                && now.roundTripNanos() < MAX_ROUND_TRIP_NANOS
                && now.receivedBatches() == last.receivedBatches();
    }
}
