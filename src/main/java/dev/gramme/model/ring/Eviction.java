package dev.gramme.model.ring;

import java.util.BitSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A member that was taken out of the ring while it was absent, and may still hold the only copy of a write. Every later
 * ring carries this entry, until the member has rejoined or an operator has removed it by force.
 *
 * @param member with the zone and weight that it gets back
 * @param partitions those that it owned; must not be modified
 * @param isAutomatic whether the members decided it without an operator
 */
public record Eviction(RingMember member, BitSet partitions, boolean isAutomatic) {
    /** With fewer owners, the others are no majority without the evicted member. */
    public static final int MIN_REPLICAS = 3;

    public static Eviction of(NodeId member, Ring ring) {
        BitSet partitions = new BitSet();
        IntStream.range(0, ring.partitions()).filter(p -> ring.owns(member, p)).forEach(partitions::set);
        return new Eviction(Objects.requireNonNull(ring.members().get(member)), partitions, /* isAutomatic= */ false);
    }

    /**
     * Whether {@code next} follows {@code ring} without an operator: by an automatic eviction, or by nothing but the
     * rejoin of the evicted member. Every member can tell that from the two rings alone. Such a step keeps the changes
     * that an operator has staged, and the members may withdraw it by themselves.
     */
    public static boolean isAutomaticStep(Ring ring, Ring next) {
        if (next.version() != ring.version() + 1) {
            return false;
        }
        // Nobody is evicted so far, so the step can only begin an eviction. Otherwise it can only end that one.
        if (!(ring.eviction() instanceof Eviction ended)) {
            return next.eviction() instanceof Eviction begun && begun.isAutomatic();
        }
        SortedMap<NodeId, RingMember> rejoined = new TreeMap<>(ring.members());
        rejoined.put(ended.member().id(), ended.member());
        return next.members().equals(rejoined) && next.replicas() == ring.replicas();
    }

    public Eviction automatic() {
        return new Eviction(member, partitions, /* isAutomatic= */ true);
    }
}
