package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the failure detector probes (pings) the other members, one at a time. It is reshuffled for each
 * round through the list, so that every member is probed once a round and waits for two rounds at most (Das et al.
 * 2002, 4.3: round-robin probe target selection). A new member is inserted at a random place. Also picks random
 * members, to gossip to, or to ping a silent member on this node's behalf.
 */
final class ProbeOrder {
    private final SplittableRandom random;
    private final List<NodeId> order = new ArrayList<>();
    private int next;

    ProbeOrder(SplittableRandom random) {
        this.random = random;
    }

    void add(NodeId id) {
        int place = random.nextInt(order.size() + 1);
        // An insertion or removal before the cursor shifts the rest of the round. The cursor moves along, or a member
        // would be probed twice or skipped.
        order.add(place, id);
        if (place < next) {
            next++;
        }
    }

    void remove(NodeId id) {
        int place = order.indexOf(id);
        if (place >= 0) {
            order.remove(place);
            if (place < next) {
                next--;
            }
        }
    }

    /** Returns the next member; null if none is wanted. */
    @Nullable
    NodeId next(Predicate<NodeId> wanted) {
        // The rest of this round, and the next one.
        for (int tries = 2 * order.size() - next; tries > 0; tries--) {
            if (next >= order.size()) {
                Collections.shuffle(order, random);
                next = 0;
            }
            NodeId id = order.get(next++);
            if (wanted.test(id)) {
                return id;
            }
        }
        return null;
    }

    /** Returns up to {@code count} different members at random. */
    List<NodeId> sample(int count, Predicate<NodeId> wanted) {
        List<NodeId> sample = new ArrayList<>(count);
        int size = order.size();
        // A few random tries suffice if most members are wanted. If few are, a walk from a random place finds them all.
        for (int tries = 3 * count; tries > 0 && sample.size() < count && size > 0; tries--) {
            NodeId id = order.get(random.nextInt(size));
            if (!sample.contains(id) && wanted.test(id)) {
                sample.add(id);
            }
        }
        int start = size == 0 ? 0 : random.nextInt(size);
        for (int i = 0; i < size && sample.size() < count; i++) {
            NodeId id = order.get((start + i) % size);
            if (!sample.contains(id) && wanted.test(id)) {
                sample.add(id);
            }
        }
        return sample;
    }

    /** Returns a random member of {@code subset}; null if none is wanted. */
    @Nullable
    NodeId randomOf(SortedSet<NodeId> subset, Predicate<NodeId> wanted) {
        List<NodeId> candidates = subset.stream().filter(wanted).toList();
        return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    }
}
