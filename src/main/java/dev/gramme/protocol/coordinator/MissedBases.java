package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import java.util.BitSet;

/**
 * Remembers the replicas that could not apply the delta of a put, so that the next write sends them the whole state.
 * If writes overlap, each delta would otherwise arrive before its resent base, and the replica would never catch up.
 * Keys may share a slot, which costs only a larger message.
 */
public final class MissedBases {
    private static final int SLOTS = 4_096;

    private final BitSet slots = new BitSet();

    public void add(NodeId node, Key key) {
        slots.set(slotOf(node, key));
    }

    /** Returns whether the node has missed a base since the last call. */
    public boolean remove(NodeId node, Key key) {
        int slot = slotOf(node, key);
        boolean wasMissed = slots.get(slot);
        slots.clear(slot);
        return wasMissed;
    }

    private static int slotOf(NodeId node, Key key) {
        return Math.floorMod(31 * key.hashCode() + node.hashCode(), SLOTS);
    }
}
