package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The current peers and their addresses. The list may change at any time; a peer that stays in it keeps its connection.
 * Any thread.
 */
final class Peers {
    /** Each further stripe makes the batches smaller. */
    static final int MAX_STRIPES = 8;

    private final NodeId self;
    private final List<TransportLoop> loops;
    private final AtomicInteger assignedLoops = new AtomicInteger();
    private final WrongKeyCallers wrongKeyCallers = new WrongKeyCallers();
    private volatile SortedMap<NodeId, Peer> current = new TreeMap<>();
    private boolean closed;

    Peers(NodeId self, List<TransportLoop> loops) {
        this.self = self;
        this.loops = loops;
    }

    int size() {
        return current.size();
    }

    /** Returns how many stripes each peer needs, so that every loop has a connection. */
    int stripes() {
        return Math.clamp(loops.size() / Math.max(1, size()), 1, MAX_STRIPES);
    }

    /** Returns the loop for a new stripe. They go backwards, because accepted connections begin at the first loop. */
    TransportLoop nextLoop() {
        return loops.get(Math.floorMod(-assignedLoops.incrementAndGet(), loops.size()));
    }

    /**
     * Replaces the list of peers; this node itself is left out. Connects to new peers, and closes the connections of
     * those that are gone or have moved.
     */
    synchronized void replaceAll(SortedMap<NodeId, HostAndPort> wanted) {
        if (closed) {
            return;
        }
        SortedMap<NodeId, Peer> before = current;
        SortedMap<NodeId, Peer> next = new TreeMap<>();
        wanted.forEach((id, address) -> {
            Peer known = before.get(id);
            if (!id.equals(self)) {
                next.put(id, known != null && known.address().equals(address) ? known : new Peer(id, address, this));
            }
        });
        replace(next);
        next.forEach((id, peer) -> {
            if (before.get(id) != peer) {
                peer.start();
            }
        });
    }

    /** Removes all peers permanently. */
    synchronized void close() {
        closed = true;
        replace(new TreeMap<>());
    }

    private void replace(SortedMap<NodeId, Peer> next) {
        SortedMap<NodeId, Peer> before = current;
        current = next;
        before.forEach((id, peer) -> {
            if (next.get(id) != peer) {
                peer.stop();
            }
        });
    }

    @Nullable
    Peer get(NodeId id) {
        return current.get(id);
    }

    SortedMap<NodeId, PeerStatus> status() {
        SortedMap<NodeId, PeerStatus> each = new TreeMap<>();
        current.forEach((id, peer) -> each.put(id, peer.status()));
        return each;
    }

    void wrongKeySeen(NodeId claimedSender) {
        if (get(claimedSender) instanceof Peer peer) {
            peer.wrongKeySeen();
        } else if (!claimedSender.equals(self)) {
            wrongKeyCallers.called(claimedSender, System.nanoTime());
        }
    }

    Set<NodeId> wrongKeyCallers() {
        return wrongKeyCallers.recent(System.nanoTime());
    }
}
