package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Hashes;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes that take part in a purge round, in which old tombstones are removed permanently. First every node must
 * promise that it keeps no older hint, which could bring a deleted value back. That includes known nodes outside the
 * ring: one that has left it, or waits to join it, may still keep hints.
 */
final class PurgeRoundNodes {
    private PurgeRoundNodes() {}

    static SortedSet<NodeId> of(ClusterView view) {
        SortedSet<NodeId> all = new TreeSet<>(view.topology().settled().memberIds());
        all.addAll(view.nonMembers());
        return all;
    }

    /**
     * Identifies these nodes in each step of a round. A node that knows of other ones refuses, because a former member
     * that the leader has overlooked would make no promise, and could keep a hint from before the purge. Equals the
     * ring's hash if only members are known.
     */
    static long hash(ClusterView view) {
        long hash = view.topology().settled().hash();
        for (NodeId outsider : view.nonMembers()) {
            hash = Hashes.fnv(hash, outsider.name()) * Hashes.FNV_PRIME;
        }
        return hash;
    }

    /**
     * Whether rounds may run now. They wait for a change of the ring, and for an evicted member, which would have to
     * discard its data if it missed one.
     */
    static boolean canPurge(ClusterView view) {
        return view.topology().target() == null && view.topology().evicted() == null;
    }
}
