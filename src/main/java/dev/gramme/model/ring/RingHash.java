package dev.gramme.model.ring;

import dev.gramme.model.version.Hashes;
import java.util.Collection;
import java.util.List;

/**
 * Computes a 64-bit fingerprint of a ring, the same on every node, by which members tell rings of the same version
 * apart. It detects accidents, not attacks.
 */
public final class RingHash {
    private long hash;

    private RingHash() {}

    static long of(Ring ring) {
        RingHash fold = new RingHash();
        fold.add(ring.version());
        fold.add(ring.replicas());
        fold.add(ring.members().size());
        for (RingMember member : ring.members().values()) {
            fold.add(member);
        }
        fold.add(ring.partitions());
        for (List<NodeId> owners : ring.owners()) {
            fold.add(owners.size());
            for (NodeId owner : owners) {
                fold.add(owner.name());
            }
        }
        if (ring.eviction() instanceof Eviction eviction) {
            fold.add(eviction.member());
            eviction.partitions().stream().forEach(fold::add);
            fold.add(eviction.isAutomatic() ? 1 : 0);
        }
        return fold.hash;
    }

    /**
     * Returns the hash in a proposal's id. It covers the members that the transition no longer waits for, so that the
     * id shows who knows of their exclusion. They must be sorted, or nodes would compute different ids.
     */
    static long of(Ring ring, Collection<NodeId> excluded) {
        // The usual case. Nothing relies on the two hashes being equal, but the shortcut must stay: nodes of different
        // releases compare ids, and would not recognise each other's proposal if the formula changed.
        if (excluded.isEmpty()) {
            return ring.hash();
        }
        RingHash fold = new RingHash();
        fold.add(ring.hash());
        for (NodeId node : excluded) {
            fold.add(node.name());
        }
        return fold.hash;
    }

    private void add(RingMember member) {
        add(member.id().name());
        add(member.zone());
        add(member.weight());
    }

    private void add(String text) {
        add(text.length());
        for (int i = 0; i < text.length(); i++) {
            hash = hash * Hashes.FNV_PRIME ^ text.charAt(i);
        }
        // Adds nothing, but mixes the last characters into all bits.
        add(0);
    }

    private void add(long value) {
        hash = mix(hash + value);
    }

    /** One step of SplitMix64. */
    public static long mix(long value) {
        return Hashes.mix(value + 0x9e3779b97f4a7c15L);
    }
}
