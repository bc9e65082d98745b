package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leaves of a partition's Merkle tree in which this node holds nothing, but the peer of an anti-entropy exchange
 * does. Each leaf is a range of keys. This node fetches their states page by page, without comparing keys first. So a
 * node that has lost its disk gets a partition back in a few messages.
 */
final class MissingLeaves {
    /** Ranges of leaves in one request. Neighbouring leaves are one range. */
    static final int RANGES_PER_MESSAGE = 256;

    private final ArrayDeque<Message.LeafRange> ranges = new ArrayDeque<>();
    /** The last key that was received; null at the beginning of a range. */
    private @Nullable Key after;

    /**
     * Queues those of the differing leaves in which this node holds nothing.
     *
     * @param differing leaves that differ, in order
     * @return the other ones, whose keys must be compared
     */
    List<Integer> take(List<Integer> differing, int partition, MerkleTrees merkleTrees) {
        BitSet held = heldLeaves(partition, merkleTrees);
        List<Integer> others = new ArrayList<>();
        for (int leaf : differing) {
            Message.LeafRange last = ranges.peekLast();
            if (held.get(leaf)) {
                others.add(leaf);
            } else if (last != null && held.get(last.last(), leaf).isEmpty()) {
                // Both nodes hold nothing in the leaves between.
                ranges.removeLast();
                ranges.add(new Message.LeafRange(last.first(), leaf));
            } else {
                ranges.add(new Message.LeafRange(leaf, leaf));
            }
        }
        return others;
    }

    /** Adds a leaf of which this node probably holds little. It must follow all others. */
    void add(int leaf) {
        boolean isAdjacent = !ranges.isEmpty() && ranges.getLast().last() == leaf - 1;
        ranges.add(new Message.LeafRange(isAdjacent ? ranges.removeLast().first() : leaf, leaf));
    }

    private static BitSet heldLeaves(int partition, MerkleTrees merkleTrees) {
        BitSet held = new BitSet(MerkleTree.LEAVES);
        long[] hashes = merkleTrees.leaves(partition);
        for (int leaf = 0; leaf < hashes.length; leaf++) {
            held.set(leaf, hashes[leaf] != 0);
        }
        return held;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the next ranges to request, from {@link #after}. */
    List<Message.LeafRange> next() {
        return ranges.stream().limit(RANGES_PER_MESSAGE).toList();
    }

    @Nullable
    Key after() {
        return after;
    }

    /**
     * Notes that a page of the ranges from {@link #next} has arrived.
     *
     * @param partitions Q, the number of partitions of the ring
     * @return false if it had nothing, so that the request must be repeated
     */
    boolean received(Message.StatesPage page, int partitions) {
        if (page.complete()) {
            next().forEach(range -> ranges.remove());
            after = null;
            return true;
        }
        if (page.entries().isEmpty()) {
            return false;
        }
        after = page.entries().getLast().key();
        int leaf = MerkleTree.leafOf(after.token(), partitions);
        while (!ranges.isEmpty() && ranges.element().last() < leaf) {
            ranges.remove();
        }
        return true;
    }
}
