package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers the nodes that this node has dropped from its member table, because they were outside the ring and down for
 * long. Other nodes drop them a little later and still spread rumours about them, which must not bring them back.
 *
 * <p>Only the node itself raises its incarnation, so a rumour with a higher one than at the removal shows that the node
 * is really back.
 */
final class RemovedMembers {
    /** Beyond this number, the entry with the first id is dropped. At worst its member appears as down once more. */
    private static final int MAX_FORGOTTEN = 1_024;

    private record Removal(long incarnation, long nanos) {}

    private final SortedMap<NodeId, Removal> removals = new TreeMap<>();
    private final long forgetNanos;

    RemovedMembers(Timings timings) {
        forgetNanos = Timings.nanos(timings.forgetMillis());
    }

    boolean isDownLongEnough(long downNanos) {
        return downNanos >= forgetNanos;
    }

    void add(NodeId id, long incarnation, long nowNanos) {
        removals.put(id, new Removal(incarnation, nowNanos));
        if (removals.size() > MAX_FORGOTTEN) {
            removals.remove(removals.firstKey());
        }
    }

    /** The member itself is back. */
    void readmit(NodeId id) {
        removals.remove(id);
    }

    /** Whether the rumour is about a removed node and no newer than its removal, so that it must be ignored. */
    boolean covers(Rumour rumour) {
        Removal removal = removals.get(rumour.member());
        return removal != null && rumour.incarnation() <= removal.incarnation();
    }

    /**
     * Drops old entries. A node that heard of a member just before this node removed it will remove it {@code
     * forgetMillis} later, so twice that time is enough.
     */
    void expire(long nowNanos) {
        removals.values().removeIf(removal -> nowNanos - removal.nanos() > 2 * forgetNanos);
    }
}
