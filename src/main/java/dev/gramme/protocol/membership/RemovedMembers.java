package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Rumour;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers members that were removed from the table, so that gossip does not bring them back. Other nodes remove them
 * a little later and still spread rumours about them. Only a rumour with a higher incarnation counts.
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
