package dev.gramme.model.ring;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Topologies of nodes that have kept their disks. */
public final class Topologies {
    private Topologies() {}

    public static Topology settled(Ring ring) {
        return of(0, ring, null, null, false, new BitSet());
    }

    public static Topology of(
            long epoch,
            Ring settled,
            @Nullable Proposal proposal,
            @Nullable Phase phase,
            boolean transferring,
            BitSet received) {
        return new Topology(epoch, settled, proposal, phase, transferring, received, false);
    }
}
