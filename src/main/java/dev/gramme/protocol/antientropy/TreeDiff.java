package dev.gramme.protocol.antientropy;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the leaves in which this node's Merkle tree of a partition differs from a peer's. It goes down from the root,
 * level by level, a few nodes at a time, only where hashes differ (DeCandia et al. 2007, 4.7). A <i>node</i> below is a
 * node of the tree, numbered within its level. Until {@link #isOver}, the caller asks the peer for the children of
 * {@link #next} and passes the answer to {@link #compare}.
 */
final class TreeDiff {
    /** Nodes whose children are requested at a time: 1,024 hashes, 8 KiB. */
    static final int NODES_PER_MESSAGE = 64;

    /** Returns the number of nodes in a level. */
    static int nodesAt(int level) {
        int nodes = 1;
        for (int i = 0; i < level; i++) {
            nodes *= MerkleTree.FAN_OUT;
        }
        return nodes;
    }

    private int level;
    /** The nodes of this level that differ. The children of the first {@link #compared} have been compared. */
    private List<Integer> nodes = List.of(0);

    private int compared;
    private List<Integer> nextLevel = new ArrayList<>();

    /** Whether the search is over, so that {@link #leaves} is known. */
    boolean isOver() {
        return level == MerkleTree.LEAF_LEVEL;
    }

    int level() {
        return level;
    }

    /** Returns the nodes whose children are requested next. */
    List<Integer> next() {
        return nodes.subList(compared, Math.min(nodes.size(), compared + NODES_PER_MESSAGE));
    }

    /** Returns the leaves that differ, in order. Call this when the search is over. */
    List<Integer> leaves() {
        return nodes;
    }

    /** Ends the search without differences, because the roots are equal. */
    void markEqual() {
        level = MerkleTree.LEAF_LEVEL;
        nodes = List.of();
    }

    /**
     * Compares the children of the nodes from {@link #next}.
     *
     * @param hashes the peer's hashes of these children
     * @return false if their number is wrong
     */
    boolean compare(List<Long> hashes, MerkleTrees merkleTrees, int partition) {
        List<Integer> batch = next();
        if (hashes.size() != batch.size() * MerkleTree.FAN_OUT) {
            return false;
        }
        int i = 0;
        for (int node : batch) {
            long[] own = merkleTrees.children(partition, level, node);
            for (int child = 0; child < MerkleTree.FAN_OUT; child++) {
                if (own[child] != hashes.get(i++)) {
                    nextLevel.add(node * MerkleTree.FAN_OUT + child);
                }
            }
        }
        compared += batch.size();
        if (compared == nodes.size()) {
            // No child differs, as when a write has made the trees equal during the descent. The search then ends
            // without leaves.
            level = nextLevel.isEmpty() ? MerkleTree.LEAF_LEVEL : level + 1;
            nodes = nextLevel;
            nextLevel = new ArrayList<>();
            compared = 0;
        }
        return true;
    }
}
