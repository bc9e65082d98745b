package dev.gramme.protocol.membership;

/**
 * This node's own observations of one peer: when it was last heard, whether it answers pings, and since when it is
 * down. Unlike the members' shared statuses in the {@link MembershipTable}, they are never gossiped, so a node can
 * route around a peer that only it can't reach.
 */
final class PeerHealth {
    /**
     * For this time, a new member or one with a new address is not probed, and failures to send to it do not count,
     * because a connection must be made first.
     */
    static final long CONNECTING_NANOS = 1_000_000_000L;

    /**
     * After this many unanswered probes in a row, with one ping each from this node, the peer counts as unreachable. A
     * single message may be lost.
     */
    private static final int MAX_MISSES = 3;

    /** Longer than a peer that was cut off needs to connect to all others again and to hear that they are up. */
    private static final long RETURNING_NANOS = 10_000_000_000L;

    private boolean heard;
    private long heardNanos;
    private boolean unreachable;
    private int misses;
    private boolean connecting;
    private long connectingSinceNanos;
    private boolean down;
    private long downSinceNanos;
    /** Whether the peer has ever come back after being down; {@link #returnedNanos} is the last time. */
    private boolean returned;

    private long returnedNanos;
    private long roundTripNanos;

    /** -1 if no message has come. */
    long silenceNanos(long nowNanos) {
        return heard ? Math.max(0, nowNanos - heardNanos) : -1;
    }

    void recordMessage(long nowNanos) {
        heard = true;
        heardNanos = nowNanos;
    }

    /** Whether the last messages to the peer could not be sent or were not answered. */
    boolean isUnreachable() {
        return unreachable;
    }

    void recordAnswer() {
        unreachable = false;
        misses = 0;
        connecting = false;
    }

    long roundTripNanos() {
        return roundTripNanos;
    }

    void recordRoundTrip(long nanos) {
        roundTripNanos = Math.max(0, nanos);
    }

    void recordSendFailure() {
        unreachable = true;
        misses++;
    }

    void recordMiss() {
        misses++;
        unreachable |= misses >= MAX_MISSES;
    }

    void startConnecting(long nowNanos) {
        connecting = true;
        unreachable = false;
        misses = 0;
        connectingSinceNanos = nowNanos;
    }

    boolean isConnecting(long nowNanos) {
        connecting = connecting && nowNanos - connectingSinceNanos < CONNECTING_NANOS;
        return connecting;
    }

    /** Notes that gossip has the peer as down or about to restart. That is independent of {@link #isUnreachable}. */
    void markDown(long nowNanos) {
        if (!down) {
            down = true;
            downSinceNanos = nowNanos;
        }
    }

    void markNotDown(long nowNanos) {
        if (down) {
            returned = true;
            returnedNanos = nowNanos;
        }
        down = false;
    }

    /**
     * Whether to believe the peer when it says that other members are suspect or down. A peer that is down, or was
     * until a moment ago, may have been cut off. Then it took all others for down.
     */
    boolean isCredible(long nowNanos) {
        return !down && !(returned && nowNanos - returnedNanos < RETURNING_NANOS);
    }

    long downNanos(long nowNanos) {
        return down ? nowNanos - downSinceNanos : 0;
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        connectingSinceNanos += nanos;
    }
}
