package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This node's knowledge of the members: for each member, the latest descriptor that it gave of itself, and the latest
 * accusation by another that it is suspect or down. Both are maxima under a total order, so the table is a
 * join-semilattice: rumours lead to the same result in any order, however late or often they arrive.
 *
 * <p>The precedence is SWIM's (Das et al. 2002, 4.2). Both carry the member's incarnation, which only the member
 * raises. An accusation holds until the member refutes it by a descriptor with a higher incarnation. Within one
 * incarnation, "down" overrides "suspect", and "suspect" overrides "alive".
 */
final class MembershipTable {
    private static final Comparator<MemberDescriptor> DESCRIPTORS =
            Comparator.comparingLong(MemberDescriptor::incarnation).thenComparingLong(MemberDescriptor::bootId);

    private static final Comparator<Rumour.Accused> ACCUSATIONS =
            Comparator.comparingLong(Rumour.Accused::incarnation).thenComparing(Rumour.Accused::down);

    private final SortedMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
    private final SortedMap<NodeId, Rumour.Accused> accusations = new TreeMap<>();

    /** The same as {@link #descriptors}. Used only for lookups, of which each event makes several for every member. */
    private final Map<NodeId, MemberDescriptor> descriptorsById = new HashMap<>();

    private long hash;

    /** All descriptors by id; a live, unmodifiable view. */
    SortedMap<NodeId, MemberDescriptor> descriptors() {
        return Collections.unmodifiableSortedMap(descriptors);
    }

    @Nullable
    MemberDescriptor descriptor(NodeId id) {
        return descriptorsById.get(id);
    }

    int size() {
        return descriptors.size();
    }

    /** Adds a descriptor. Returns false if it is not newer than the known one. */
    boolean learn(MemberDescriptor descriptor) {
        MemberDescriptor before = descriptorsById.get(descriptor.id());
        if (before != null && DESCRIPTORS.compare(descriptor, before) <= 0) {
            return false;
        }
        hash -= descriptorHash(descriptor.id());
        descriptors.put(descriptor.id(), descriptor);
        descriptorsById.put(descriptor.id(), descriptor);
        hash += descriptorHash(descriptor.id());
        return true;
    }

    /**
     * Adds an accusation. Returns false if it is not newer than the known one. An accusation of an unknown member is
     * kept too, because the member's descriptor may arrive later.
     */
    boolean learn(Rumour.Accused accused) {
        Rumour.Accused before = accusations.get(accused.member());
        if (before != null && ACCUSATIONS.compare(accused, before) <= 0) {
            return false;
        }
        hash -= descriptorHash(accused.member());
        accusations.put(accused.member(), accused);
        hash += descriptorHash(accused.member());
        return true;
    }

    /** Returns the accusation that currently holds against a member; null if there is none. */
    Rumour.@Nullable Accused accusation(NodeId id) {
        Rumour.Accused accused = accusations.get(id);
        if (accused == null) {
            return null;
        }
        MemberDescriptor descriptor = descriptorsById.get(id);
        return descriptor != null && accused.incarnation() >= descriptor.incarnation() ? accused : null;
    }

    MemberStatus status(NodeId id) {
        Rumour.Accused accused = accusation(id);
        if (accused == null) {
            return MemberStatus.ALIVE;
        }
        return accused.down() ? MemberStatus.DOWN : MemberStatus.SUSPECT;
    }

    /** The highest incarnation in any rumour about the member; 0 if there was none. */
    long highestIncarnation(NodeId id) {
        MemberDescriptor descriptor = descriptorsById.get(id);
        Rumour.Accused accused = accusations.get(id);
        return Math.max(descriptor == null ? 0 : descriptor.incarnation(), accused == null ? 0 : accused.incarnation());
    }

    void forget(NodeId id) {
        hash -= descriptorHash(id);
        descriptors.remove(id);
        descriptorsById.remove(id);
        accusations.remove(id);
    }

    /** Returns the whole table as rumours, for a node that may know nothing yet. */
    List<Rumour> allRumours() {
        List<Rumour> all = new ArrayList<>();
        for (MemberDescriptor descriptor : descriptors.values()) {
            all.add(new Rumour.Alive(descriptor));
            Rumour.Accused accused = accusation(descriptor.id());
            if (accused != null) {
                all.add(accused);
            }
        }
        // An accusation may have overtaken its member's descriptor. It is passed on too, because the receiver may have
        // that descriptor, and would otherwise take the member for alive.
        accusations.values().stream()
                .filter(accused -> !descriptors.containsKey(accused.member()))
                .forEach(all::add);
        return all;
    }

    /**
     * A hash of the descriptors and of the accusations that hold, whatever order they came in: the sum of the hashes of
     * the members.
     */
    long hash() {
        return hash;
    }

    private long descriptorHash(NodeId id) {
        MemberDescriptor descriptor = descriptorsById.get(id);
        if (descriptor == null) {
            return 0;
        }
        long name = Hashes.fnv(Hashes.FNV_BASIS, id.name());
        long descriptorHash = mix(mix(name ^ descriptor.incarnation()) + descriptor.bootId());
        Rumour.Accused accused = accusation(id);
        return accused == null
                ? descriptorHash
                : mix(descriptorHash + 2 * accused.incarnation() + (accused.down() ? 1 : 0));
    }

    /** The finaliser of MurmurHash3: each bit of the argument changes about half the bits of the result. */
    static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ (mixed >>> 33);
    }
}
