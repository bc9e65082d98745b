package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle trees by which anti-entropy compares this node's data with that of other owners: one for each partition,
 * over its keys and their states, without hints. Unless a method says otherwise, only the data loop that handles the
 * partition calls it.
 *
 * <p>Contract: a tree matches exactly what readers of the partition see at the same moment, including mutations that
 * are visible and not yet durable. A partition without data has an empty tree. If data can't be read, every method but
 * {@link #isReady} throws an {@link UnreadableException}. No tree and no page ever shows less than there is.
 */
public interface MerkleTrees {
    /**
     * Whether the tree is available; otherwise it must be built first. May become false at any time, when the store
     * sets a damaged file aside.
     */
    boolean isReady(int partition);

    /**
     * Reads what the tree needs from the disk, on any thread. The data loop then runs the returned step, which builds
     * the tree without waiting for the disk. The partition may have changed in between, so repeat both until the tree
     * is ready.
     */
    Runnable prepareBuild(int partition);

    /**
     * Returns the hash of the whole tree; 0 if it is empty.
     *
     * @throws IllegalStateException if the tree is not ready
     */
    long root(int partition);

    /**
     * Returns the hashes of a node's {@link MerkleTree#FAN_OUT} children, in order.
     *
     * @param level the node's level: 0 for the root; {@link MerkleTree#LEAF_LEVEL} would be a leaf, which has no
     *     children
     * @param index the node's position in its level, from 0
     * @throws IllegalStateException if the tree is not ready
     */
    long[] children(int partition, int level, int index);

    /**
     * Returns all leaves, in order.
     *
     * @throws IllegalStateException if the tree is not ready
     */
    default long[] leaves(int partition) {
        long[] leaves = new long[MerkleTree.LEAVES];
        for (int parent = 0; parent < leaves.length / MerkleTree.FAN_OUT; parent++) {
            long[] children = children(partition, MerkleTree.LEAF_LEVEL - 1, parent);
            System.arraycopy(children, 0, leaves, parent * MerkleTree.FAN_OUT, children.length);
        }
        return leaves;
    }

    /**
     * Returns the keys of one leaf with the digests of their states. This needs no tree, and any thread may call it.
     *
     * @param leaf 0 to {@link MerkleTree#LEAVES} - 1
     * @param after the last key of the page before; null for the first page
     * @param maxEntries at least 1
     */
    Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries);
}
