package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.hedge.Backlog;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.hedge.UsualLatency;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks for one data loop how fast each peer has answered lately, and how many messages to it are
 * unanswered. Reads ask the replicas in the order of their exponentially weighted mean latency.
 */
public final class PeerLatency {
    /** The weight of a new sample in the mean. */
    private static final double MEAN_WEIGHT = 0.1;

    private static final double DECAY_PER_SKIP = 0.999;

    private static final class Peer {
        final UsualLatency writes = new UsualLatency();
        final Map<RequestKind, Backlog> backlogs = new EnumMap<>(RequestKind.class);

        int inFlight;
        long proposedBytes;
        double meanNanos;
    }

    private final int maxInFlight;
    private final Map<NodeId, Peer> peers = new HashMap<>();
    /** While requests begin {@link #together}: whether each node had room for the first of them. */
    private @Nullable Map<NodeId, Boolean> roomForAll;

    /** @param maxInFlight unanswered messages to one peer; at this number the peer has no room for another */
    public PeerLatency(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /**
     * The delay of the writes that this peer stores. An answered put waits that long for it, rather than make a hint
     * for a version that is about to be stored.
     */
    public UsualLatency writesOf(NodeId node) {
        return of(node).writes;
    }

    /**
     * Adjusts the size of the strong writes that this peer has yet to answer, and returns the new total. While that is
     * large, further writes to the peer are not hedged: they are late because they queue, and a second proposer would
     * only compete with it.
     */
    public long addProposedBytes(NodeId node, int bytes) {
        Peer peer = of(node);
        peer.proposedBytes += bytes;
        return peer.proposedBytes;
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
    public void sent(NodeId node, RequestKind kind, long nowNanos) {
        of(node).inFlight++;
        backlog(node, kind).sent(nowNanos);
    }

    /** {@code node} has answered a message, or its answer is no longer waited for. */
    public void ended(NodeId node, RequestKind kind) {
        backlog(node, kind).ended();
        of(node).inFlight--;
    }

    Backlog backlog(NodeId node, RequestKind kind) {
        return of(node).backlogs.computeIfAbsent(kind, first -> new Backlog());
    }

    /** Records that {@code node} has taken {@code nanos} to answer a read. */
    public void measured(NodeId node, long nanos) {
        Peer peer = of(node);
        // The first sample. Averaged with 0, it would make the peer look ten times as fast as it is.
        if (peer.meanNanos == 0) {
            peer.meanNanos = nanos;
            return;
        }
        peer.meanNanos += MEAN_WEIGHT * (nanos - peer.meanNanos);
    }

    /**
     * A read did not ask {@code node} because others were faster. Its mean shrinks a little each time, so that it is
     * asked again some day: otherwise a peer that was slow once could never show that it is fast again.
     */
    public void skipped(NodeId node) {
        of(node).meanNanos *= DECAY_PER_SKIP;
    }

    /** 0 if {@code node} never answered a read, which makes it worth a try. */
    public double meanNanos(NodeId node) {
        return of(node).meanNanos;
    }
}
