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
 *
 * <p>The leaves wait in a queue of ascending ranges. {@link #take} fills it once the trees have been compared, and
 * {@link #add} later queues leaves that are nearly empty here. Each request names the first ranges ({@link #next}), and
 * the peer answers with a page of their keys, in order.
 */
final class MissingLeaves {
    /** Ranges of leaves in one request. Neighbouring leaves are one range. */
    static final int RANGES_PER_MESSAGE = 256;

    private final ArrayDeque<Message.LeafRange> ranges = new ArrayDeque<>();
    /**
     * The last key that was received, after which the next page begins, even if that is in another range. Null before
     * the first page, and again after a page that completes all the ranges of its request.
     */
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
                // This node holds nothing in the leaves between. They do not differ, so the peer holds nothing there
                // either, and one range can span them at no cost.
                ranges.removeLast();
                ranges.add(new Message.LeafRange(last.first(), leaf));
            } else {
                ranges.add(new Message.LeafRange(leaf, leaf));
            }
        }
        return others;
    }

    /**
     * Queues a leaf that is not empty here, but of which this node probably lacks most keys, as when clients have
     * written a few since it lost its disk. The leaf must be higher than all queued ones, because pages arrive in the
     * order of keys. Unlike {@link #take}, this extends a range only by its direct neighbour: the leaves in a gap may
     * be full of keys that both nodes have.
     */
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
        // The page ends in this leaf, which may have further keys. Only the ranges before it are finished.
        int leaf = MerkleTree.leafOf(after.token(), partitions);
        while (!ranges.isEmpty() && ranges.element().last() < leaf) {
            ranges.remove();
        }
        return true;
    }
}
