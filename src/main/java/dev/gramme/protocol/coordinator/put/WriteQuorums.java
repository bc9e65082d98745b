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
 * Works out which sets of a partition's owners a put must reach, and how many of each set. The put succeeds when every
 * set has its count.
 *
 * <p>Normally there is one set. During a transition, some nodes still read from the old owners and others already from
 * the new ones. So a put needs a quorum of both, to overlap with every read.
 *
 * <p>A local put needs only a majority of the owners in its coordinator's site.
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
        // The old ring is still the settled one, but the proposal is gone, or another has replaced it.
        boolean isAbandoned =
                now.settled().hash() == before.hash() && now.latest().hash() != after.hash();
        return isInTransition() && (isCompleted || isAbandoned);
    }

    /**
     * Returns the sets of a put that is not local: the old owners if they differ, and then the new ones.
     *
     * @param w gives the put's W in a ring, because the two rings may have different N
     */
    List<Places> ofAllSites(ToIntFunction<Ring> w) {
        List<NodeId> old = before.owners(partition);
        Places newest = new Places(after.owners(partition), w.applyAsInt(after));
        if (!isInTransition() || old.equals(newest.owners)) {
            return List.of(newest);
        }
        // A growing cluster may have had fewer owners than W. No put could reach W of those, so all of them suffice.
        return List.of(new Places(old, Math.min(w.applyAsInt(before), old.size())), newest);
    }

    /**
     * Returns the sets of a local put that {@code self} coordinates. Each needs a majority, and the last one is the new
     * owners in the coordinator's site.
     *
     * <p>During a transition, the old and the new owners in that site both count. A transition that changes zones adds
     * further sets. Suppose that the coordinator stays in the east, while node B moves from east to west. B may have
     * forwarded the put as a node of the east, and then read it back as a node of the west. So the put also needs a
     * majority of the new owners in the west.
     */
    List<Places> ofSite(NodeId self, Sites sites) {
        // The whole cluster is one site.
        if (!sites.areApart()) {
            return ofAllSites(Ring::majority);
        }
        if (!isInTransition()) {
            // Prefer the ring's zone: sites dates from the put's beginning, and a transition may have changed it since.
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

    /**
     * Returns the node's zone in {@code ring}, or in {@code other} if it joins or leaves and so is only in that one.
     */
    private static String zone(NodeId node, Ring ring, Ring other) {
        return ring.members().containsKey(node) ? ring.zoneOf(node) : other.zoneOf(node);
    }

    private static Places majorityOf(List<NodeId> owners) {
        return new Places(owners, Ring.majorityOf(owners.size()));
    }
}
