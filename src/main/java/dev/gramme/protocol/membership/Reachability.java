package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks which peers this node itself can reach, whatever the other members say about them. It holds the observations
 * of each peer ({@link PeerHealth}), and the set of <em>doubtful</em> peers: those that missed their last ping or could
 * not be sent a message. {@link Swim} pings these more often. None of this is gossiped.
 */
final class Reachability {
    private final Map<NodeId, PeerHealth> peers = new LinkedHashMap<>();
    /** Kept apart, so that looking for doubtful members costs little in a large cluster. */
    private final SortedSet<NodeId> doubtful = new TreeSet<>();

    /** Returns the observations of a peer, which are empty for an unknown one. */
    PeerHealth peer(NodeId id) {
        return peers.computeIfAbsent(id, unknown -> new PeerHealth());
    }

    /** The peers that did not answer the last message. */
    SortedSet<NodeId> doubtful() {
        return doubtful;
    }

    /** The doubtful peers that count as unreachable. No others do. */
    List<NodeId> unreachable() {
        return doubtful.stream().filter(id -> peer(id).isUnreachable()).toList();
    }

    /** Notes that a peer is new or has a new address, so that connecting to it takes a moment. */
    void startConnecting(NodeId id, long nowNanos) {
        peer(id).startConnecting(nowNanos);
        doubtful.remove(id);
    }

    void recordAnswer(NodeId id) {
        peer(id).recordAnswer();
        doubtful.remove(id);
    }

    /** Notes that a peer has not answered a ping in time. */
    void recordMiss(NodeId id) {
        peer(id).recordMiss();
        doubtful.add(id);
    }

    /** Notes that a message to a peer could not be sent. */
    void recordSendFailure(NodeId id) {
        peer(id).recordSendFailure();
        doubtful.add(id);
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        peers.values().forEach(peerHealth -> peerHealth.extendDeadlines(nanos));
    }

    /**
     * Notes that connections are made again to all peers that answered before. Doubtful ones are left out, because a
     * peer that is connecting counts as reachable.
     */
    void reconnect(long nowNanos) {
        peers.forEach((id, peerHealth) -> {
            if (!doubtful.contains(id)) {
                peerHealth.startConnecting(nowNanos);
            }
        });
    }

    void forget(NodeId id) {
        doubtful.remove(id);
        peers.remove(id);
    }
}
