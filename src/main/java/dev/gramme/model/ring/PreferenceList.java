package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes to ask for a partition, annotated as in Riak's {@code riak_core_apl}: first the owners that are up, called
 * primaries, then a fallback for each owner that is down.
 *
 * @param entries different nodes that can be reached, primaries first; at most N, or during a membership change as many
 *     as there are owners in the old and the new ring together
 * @param spare more healthy nodes, clockwise, to use when an entry fails
 * @param missing the owners that are down; each has a fallback if there are enough healthy nodes
 */
public record PreferenceList(List<Entry> entries, List<NodeId> spare, List<NodeId> missing) {
    /** @param hintFor the owner for which the node is a fallback; null if the node is an owner itself */
    public record Entry(NodeId node, @Nullable NodeId hintFor) {
        public boolean isPrimary() {
            return hintFor == null;
        }
    }

    public PreferenceList {
        entries = List.copyOf(entries);
        spare = List.copyOf(spare);
        missing = List.copyOf(missing);
    }

    /**
     * Returns the first N healthy nodes clockwise (DeCandia et al. 2007, 4.6).
     *
     * @param owners the most preferred one first
     * @param walk all nodes, each once, in order of preference
     */
    static PreferenceList of(List<NodeId> owners, List<NodeId> walk, Predicate<NodeId> isUp) {
        List<NodeId> missing = owners.stream().filter(isUp.negate()).toList();
        List<Entry> entries = new ArrayList<>();
        for (NodeId owner : owners) {
            if (!missing.contains(owner)) {
                entries.add(new Entry(owner, /* hintFor= */ null));
            }
        }
        List<NodeId> spare = new ArrayList<>();
        int fallbacks = 0;
        for (NodeId node : walk) {
            if (!owners.contains(node) && isUp.test(node)) {
                if (fallbacks < missing.size()) {
                    entries.add(new Entry(node, missing.get(fallbacks++)));
                } else {
                    spare.add(node);
                }
            }
        }
        return new PreferenceList(entries, spare, missing);
    }

    public int primaryCount() {
        return (int) entries.stream().filter(Entry::isPrimary).count();
    }
}
