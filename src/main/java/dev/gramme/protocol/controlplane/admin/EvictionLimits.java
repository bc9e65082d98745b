package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks that the ring can do without an evicted member for a while. The member keeps its data but can't be reached, so
 * the other owners must still form majorities, and hold a replica of each key in the member's site.
 */
final class EvictionLimits {
    private EvictionLimits() {}

    /** @param others the other changes of the same plan */
    static Optional<Rejection> rejection(
            Ring ring, NodeId node, List<StagedChange> others, boolean hasSites, Remedies remedies) {
        int replicas = ring.ownersPerPartition();
        for (StagedChange other : others) {
            if (other.kind() == StagedChange.Kind.EVICT) {
                return Rejection.of("only one member can be evicted at a time: start " + node + " or " + other.node());
            }
            if (other.isForced() && partitionsOf(node, ring).anyMatch(p -> ring.owns(other.node(), p))) {
                return Rejection.of(
                        node + " can't be evicted while " + other.node() + " is removed, because it may hold"
                                + " the last copy of their writes: " + remedies.startOrRemove(node));
            }
            replicas = other.kind() == StagedChange.Kind.REPLICAS ? Math.min(replicas, other.replicas()) : replicas;
        }
        if (replicas < Eviction.MIN_REPLICAS) {
            return Rejection.of("an eviction needs at least " + Eviction.MIN_REPLICAS + " copies of each key, not "
                    + replicas + ": "
                    + (replicas < ring.ownersPerPartition()
                            ? "withdraw the staged N with `gramme cluster cancel`"
                            : remedies.startOrReplace(node, "NEW_NODE")));
        }
        if (hasSites
                && partitionsOf(node, ring)
                        .anyMatch(p -> ring.ownersIn(ring.zoneOf(node), p).size() == 1)) {
            return Rejection.of(node + " holds the only copy of some keys in site " + ring.zoneOf(node)
                    + ", so reads with quorum=local would miss their latest writes: "
                    + remedies.startOrReplace(node, "NEW_NODE"));
        }
        return Optional.empty();
    }

    private static IntStream partitionsOf(NodeId node, Ring ring) {
        return IntStream.range(0, ring.partitions()).filter(partition -> ring.owns(node, partition));
    }

    /** Objects if any partition would be in fewer zones, or depend more on one. Only an operator may accept that. */
    static Optional<Rejection> rejectionOfSpread(Ring before, Ring after) {
        long worse = IntStream.range(0, before.partitions())
                .filter(p -> isWorse(ownersByZone(before, p), ownersByZone(after, p)))
                .count();
        return worse == 0
                ? Optional.empty()
                : Rejection.of(Units.count(worse, "partition") + " would have more copies in one zone without "
                        + after.evicted() + ": start it, or accept that with `gramme cluster evict " + after.evicted()
                        + "` and commit");
    }

    private static boolean isWorse(Collection<Integer> before, Collection<Integer> after) {
        return after.size() < before.size() || Collections.max(after) > Collections.max(before);
    }

    private static Collection<Integer> ownersByZone(Ring ring, int partition) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        ring.owners(partition).forEach(owner -> counts.merge(ring.zoneOf(owner), 1, Integer::sum));
        return counts.values();
    }
}
