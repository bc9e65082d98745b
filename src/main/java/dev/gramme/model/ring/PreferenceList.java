package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes to ask for a partition, annotated as in Riak's {@code riak_core_apl}: first the owners that are up, called
 * primaries, then a fallback for each owner that is down.
 *
 * @param entries different nodes that can be reached, primaries first; at most N, or during a transition as many as
 *     there are owners in both rings
 * @param spare more healthy nodes, clockwise, to use when an entry fails
 * @param missing the owners that are down; each has a fallback if there are enough healthy nodes
 */
public record PreferenceList(int partition, List<Entry> entries, List<NodeId> spare, List<NodeId> missing) {

    /**
     * @param isPrimary whether the node owns the partition; otherwise it is a fallback
     * @param hintFor the owner for which the node keeps a hint; null if it keeps none. A primary keeps one only
     *     during a transition: see {@link WriteFallbacks}
     * @param places the owners whose places this copy may fill ({@link FilledPlaces})
     */
    public record Entry(
            NodeId node, boolean isPrimary, @Nullable NodeId hintFor, List<NodeId> places) {
        public Entry {
            places = List.copyOf(places);
        }

        /**
         * Returns the owners that have the write or will get it by a hint once this node has it: the node itself, the
         * owner that it stands in for, or both.
         */
        public List<NodeId> servedOwners() {
            List<NodeId> owners = new ArrayList<>(2);
            if (isPrimary) {
                owners.add(node);
            }
            if (hintFor != null) {
                owners.add(hintFor);
            }
            return owners;
        }

        /** Returns this entry without a hint, as a strict quorum counts it. */
        public Entry asOwnerOnly() {
            return hintFor == null || !isPrimary ? this : primary(node);
        }

        public static Entry primary(NodeId node) {
            return new Entry(node, true, null, List.of(node));
        }

        public static Entry fallback(NodeId node, NodeId owner) {
            return new Entry(node, false, owner, List.of(owner));
        }
    }

    public PreferenceList {
        entries = List.copyOf(entries);
        spare = List.copyOf(spare);
        missing = List.copyOf(missing);
    }

    /** Returns the list for one ring: the first N healthy nodes clockwise (DeCandia et al. 2007, 4.6). */
    public static PreferenceList of(Ring ring, int partition, Predicate<NodeId> isUp) {
        return of(ring, partition, ring.walk(partition), isUp);
    }

    /** @param walk all nodes, each once, in order of preference */
    static PreferenceList of(Ring ring, int partition, List<NodeId> walk, Predicate<NodeId> isUp) {
        List<NodeId> owners = ring.owners(partition);
        List<NodeId> missing = owners.stream().filter(isUp.negate()).toList();
        return of(partition, owners, missing, walk, isUp);
    }

    /**
     * @param owners the most preferred one first
     * @param missing the owners that are down, in the order in which they get fallbacks
     * @param walk all nodes, each once, in order of preference
     */
    static PreferenceList of(
            int partition, List<NodeId> owners, List<NodeId> missing, List<NodeId> walk, Predicate<NodeId> isUp) {
        List<Entry> entries = new ArrayList<>();
        for (NodeId owner : owners) {
            if (!missing.contains(owner)) {
                entries.add(Entry.primary(owner));
            }
        }
        List<NodeId> spare = new ArrayList<>();
        int fallbacks = 0;
        for (NodeId node : walk) {
            if (!owners.contains(node) && isUp.test(node)) {
                if (fallbacks < missing.size()) {
                    entries.add(Entry.fallback(node, missing.get(fallbacks++)));
                } else {
                    spare.add(node);
                }
            }
        }
        return new PreferenceList(partition, entries, spare, missing);
    }

    public int primaryCount() {
        return (int) entries.stream().filter(Entry::isPrimary).count();
    }

    /** Returns the entry of {@code node}; null if there is none. */
    public @Nullable Entry entryOf(NodeId node) {
        for (Entry entry : entries) {
            if (entry.node().equals(node)) {
                return entry;
            }
        }
        return null;
    }
}
