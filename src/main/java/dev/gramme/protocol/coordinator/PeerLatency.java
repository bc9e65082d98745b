package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How fast each peer has answered reads lately, and how many messages to it are unanswered: decides which replica to
 * ask first, and how long to wait for it before asking another.
 *
 * <p>The mean is an exponentially weighted one. The 95th percentile is approached in steps: up by 0.95 of a step for
 * each reply that took longer, down by 0.05 of a step for each other one. So it rests where 5% of the replies take
 * longer, and no samples need to be kept.
 *
 * <p>Each data loop has its own instance. For puts it also keeps {@link Congestion} averages, by which their timeouts
 * grow under load.
 */
public final class PeerLatency {
    private static final double MEAN_WEIGHT = 0.1;
    private static final double DECAY_PER_SKIP = 0.999;
    private static final double PERCENTILE = 0.95;
    private static final double STEP_SHARE_OF_MEAN = 0.25;
    private static final double MIN_NANOS = 10_000;

    private static final class Peer {
        final Congestion congestion = new Congestion();
        int inFlight;
        double meanNanos;
        double percentileNanos;
    }

    private final int maxInFlight;
    private final Congestion congestion = new Congestion();
    private final Map<NodeId, Peer> peers = new HashMap<>();
    /** While requests begin {@link #together}: whether each node had room for the first of them. */
    private @Nullable Map<NodeId, Boolean> roomForAll;

    /** @param maxInFlight unanswered messages to one peer; at this number the peer has no room for another */
    public PeerLatency(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** The delay of the writes that this peer stores. */
    public Congestion congestionOf(NodeId node) {
        return of(node).congestion;
    }

    /** The delay of each put's fastest replica. If even that one is slow, no fallback would answer sooner. */
    public Congestion congestion() {
        return congestion;
    }

    private Peer of(NodeId node) {
        return peers.computeIfAbsent(node, first -> new Peer());
    }

    /** Whether another message may be sent to {@code node} now. */
    public boolean hasRoom(NodeId node) {
        boolean hasRoom = of(node).inFlight < maxInFlight;
        return roomForAll == null ? hasRoom : roomForAll.computeIfAbsent(node, first -> hasRoom);
    }

    /**
     * Runs {@code start}, which begins the puts of one batch. {@link #hasRoom} keeps its first answer for each node
     * meanwhile, so that a node gets all of their messages or none.
     */
    public void together(Runnable start) {
        roomForAll = new HashMap<>();
        start.run();
        roomForAll = null;
    }

    /** A message is on its way to {@code node}. */
    public void sent(NodeId node) {
        of(node).inFlight++;
    }

    /** {@code node} has answered a message, or its answer is no longer waited for. */
    public void ended(NodeId node) {
        Peer peer = of(node);
        if (--peer.inFlight < 0) {
            throw new IllegalStateException("more answers than messages: " + node);
        }
    }

    /** Records that {@code node} has taken {@code nanos} to answer a read. */
    public void measured(NodeId node, long nanos) {
        Peer peer = of(node);
        if (peer.meanNanos == 0) {
            peer.meanNanos = nanos;
            peer.percentileNanos = 2.0 * nanos;
            return;
        }
        peer.meanNanos += MEAN_WEIGHT * (nanos - peer.meanNanos);
        double step = STEP_SHARE_OF_MEAN * Math.max(peer.meanNanos, MIN_NANOS);
        peer.percentileNanos += nanos > peer.percentileNanos ? step * PERCENTILE : -step * (1 - PERCENTILE);
        peer.percentileNanos = Math.max(peer.percentileNanos, MIN_NANOS);
    }

    /**
     * A read did not ask {@code node} because others were faster. Its mean shrinks a little each time, so that it is
     * asked again some day: otherwise a peer that was slow once could never show that it is fast again.
     */
    public void skipped(NodeId node) {
        of(node).meanNanos *= DECAY_PER_SKIP;
    }

    /** 0 if {@code node} never answered a read, which makes it worth a try. */
    double meanNanos(NodeId node) {
        return of(node).meanNanos;
    }

    /** How long a read waits for {@code node} before it asks another replica. */
    public long patienceNanos(NodeId node, long capNanos) {
        double percentile = of(node).percentileNanos;
        return percentile == 0 ? capNanos : Math.min((long) percentile, capNanos);
    }
}
