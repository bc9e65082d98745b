package dev.gramme.model.ring;

import dev.gramme.model.ring.PreferenceList.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes for a write: the owners that are up, and fallbacks for those that are down.
 *
 * <p>While the ring changes, a write needs W copies among the old owners and W among the new ones. It should succeed
 * whenever W nodes can be reached. So each healthy node should fill one place in each of the two sets of owners, as
 * long as places are open. A fallback for an owner in both sets does that. If there are too few healthy nodes for one
 * fallback per missing owner, two rules fill more places:
 *
 * <ul>
 *   <li>An owner in one set only also takes the place of a missing owner in the other set. It keeps its own copy and a
 *       hint for that owner.
 *   <li>The fallback of an owner that gives the partition away also takes the place of that owner's successor. Its hint
 *       reaches the successor after it was delivered, and all owners when the transition ends. If the transition is
 *       withdrawn, the successor's place no longer counts. The reverse does not work: what was delivered to a new owner
 *       is dropped there when the transition is withdrawn.
 * </ul>
 *
 * <p>One copy fills at most one place in each set ({@link FilledPlaces}). That holds after hints were delivered too,
 * because an owner that gets two hints still fills one place. With N owners in each set, the first rule leaves open
 * only the places of pairs: an owner that leaves and its successor, both down. The second rule fills both with one
 * node.
 */
final class WriteFallbacks {
    private final Topology topology;
    private final int partition;
    private final List<List<NodeId>> quorums;
    private final Predicate<NodeId> isUp;

    WriteFallbacks(Topology topology, int partition, Predicate<NodeId> isUp) {
        this.topology = topology;
        this.partition = partition;
        this.quorums = topology.quorums(partition);
        this.isUp = isUp;
    }

    /** @param walk all members of both rings, each once, in order of preference */
    PreferenceList list(List<NodeId> walk) {
        List<NodeId> owners = topology.owners(partition);
        List<NodeId> missing = new ArrayList<>(owners);
        missing.removeIf(isUp);
        // If there are too few fallbacks, the owners with most places get one first.
        missing.sort(Comparator.comparing(this::placesFilled).reversed());
        PreferenceList list = PreferenceList.of(partition, owners, missing, walk, isUp);
        boolean isAnyLeft = missing.stream().anyMatch(owner -> !hasFallback(owner, list.entries()));
        return isAnyLeft ? new PreferenceList(partition, withSharedPlaces(list), list.spare(), missing) : list;
    }

    /**
     * Returns how many further places a fallback for this owner fills: 2 for an owner in both sets, 1 for an owner
     * whose successor is down too, otherwise 0.
     */
    private int placesFilled(NodeId missing) {
        if (quorums.stream().allMatch(set -> set.contains(missing))) {
            return 2;
        }
        NodeId successor = topology.successor(partition, missing);
        return successor != null && !isUp.test(successor) ? 1 : 0;
    }

    /** Applies the two rules for open places. Fallbacks come first, because they have fewer choices. */
    private List<Entry> withSharedPlaces(PreferenceList list) {
        List<Entry> entries = new ArrayList<>(list.entries());
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            NodeId leaver = entry.hintFor();
            NodeId successor = leaver == null ? null : topology.successor(partition, leaver);
            if (leaver != null && successor != null && hasOpenPlace(successor, entries, list)) {
                entries.set(i, new Entry(entry.node(), false, leaver, List.of(leaver, successor)));
            }
        }
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            NodeId owner = entry.isPrimary() ? missingOwnerFor(entry.node(), entries, list) : null;
            if (owner != null) {
                entries.set(i, new Entry(entry.node(), true, owner, List.of(entry.node(), owner)));
            }
        }
        return entries;
    }

    /**
     * Returns the missing owner of the other ring whose place {@code node} can take; one without any fallback if
     * possible.
     */
    private @Nullable NodeId missingOwnerFor(NodeId node, List<Entry> entries, PreferenceList list) {
        NodeId found = null;
        for (List<NodeId> set : quorums) {
            for (NodeId owner : set.contains(node) ? List.<NodeId>of() : list.missing()) {
                if (set.contains(owner) && !isFilled(set, owner, entries)) {
                    if (!hasFallback(owner, entries)) {
                        return owner;
                    }
                    found = found == null ? owner : found;
                }
            }
        }
        return found;
    }

    private boolean hasOpenPlace(NodeId owner, List<Entry> entries, PreferenceList list) {
        return list.missing().contains(owner)
                && quorums.stream().anyMatch(set -> set.contains(owner) && !isFilled(set, owner, entries));
    }

    private static boolean hasFallback(NodeId owner, List<Entry> entries) {
        return entries.stream().anyMatch(entry -> owner.equals(entry.hintFor()));
    }

    private static boolean isFilled(List<NodeId> set, NodeId owner, List<Entry> entries) {
        return entries.stream().anyMatch(entry -> owner.equals(FilledPlaces.in(set, entry.places())));
    }
}
