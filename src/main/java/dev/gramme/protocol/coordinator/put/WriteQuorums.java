package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topology;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.ToIntFunction;

/**
 * Works out the sets of owners that must each have their own quorum of a put, for its {@link WritePlan}. Normally there
 * is one set. During a ring change, some nodes still read from the old owners while others read from the new ones, so a
 * put needs a quorum of both to overlap with every read.
 *
 * @param before the settled ring
 * @param after the proposed ring; the settled one outside a transition
 */
record WriteQuorums(int partition, Ring before, Ring after) {
    private boolean isInTransition() {
        return before.version() != after.version();
    }

    /** Whether the transition was completed or abandoned, so that no node reads by the other ring any more. */
    boolean hasEndedIn(Topology now) {
        boolean isCompleted = now.settled().hash() == after.hash();
        boolean isAbandoned =
                now.settled().hash() == before.hash() && now.latest().hash() != after.hash();
        return isInTransition() && (isCompleted || isAbandoned);
    }

    /** Returns the sets of a sloppy or strict put, the newest last. */
    List<Places> ofAllSites(ToIntFunction<Ring> w) {
        List<NodeId> old = before.owners(partition);
        Places newest = new Places(after.owners(partition), w.applyAsInt(after));
        if (!isInTransition() || old.equals(newest.owners)) {
            return List.of(newest);
        }
        // A cluster that grows may have had fewer owners than W.
        return List.of(new Places(old, Math.min(w.applyAsInt(before), old.size())), newest);
    }

    /**
     * Returns the sets of a local put that {@code self} coordinates, its own site's newest last.
     *
     * <p>Any node that shares a site with the coordinator in one of the rings may have forwarded the put. If such a
     * node is in another site in the other ring, its reads must meet the put there too.
     */
    List<Places> ofSite(NodeId self, Sites sites) {
        if (!sites.areApart()) {
            return ofAllSites(Ring::majority);
        }
        if (!isInTransition()) {
            // The sites are those from the put's beginning, and a transition may have ended since.
            String zone = after.members().containsKey(self) ? after.zoneOf(self) : sites.zone();
            return List.of(majorityOf(after.ownersIn(zone, partition)));
        }
        String oldZone = zone(self, before, after);
        String newZone = zone(self, after, before);
        SequencedSet<List<NodeId>> sets = new LinkedHashSet<>();
        for (NodeId node : sites.zones().keySet()) {
            String from = zone(node, before, after);
            String to = zone(node, after, before);
            // The node shares this node's site in exactly one of the two rings.
            if (from.equals(oldZone) != to.equals(newZone)) {
                sets.add(before.ownersIn(from, partition));
                sets.add(after.ownersIn(to, partition));
            }
        }
        // A site without owners serves no local reads.
        sets.removeIf(List::isEmpty);
        sets.addLast(before.ownersIn(oldZone, partition));
        sets.addLast(after.ownersIn(newZone, partition));
        return sets.stream().map(WriteQuorums::majorityOf).toList();
    }

    /** A node that joins or leaves has a zone in only one of the rings. */
    private static String zone(NodeId node, Ring ring, Ring other) {
        return ring.members().containsKey(node) ? ring.zoneOf(node) : other.zoneOf(node);
    }

    private static Places majorityOf(List<NodeId> owners) {
        return new Places(owners, Ring.majorityOf(owners.size()));
    }
}
