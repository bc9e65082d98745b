package dev.gramme.tools.backup;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.message.Message;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The Merkle tree of a {@link BackupFile}, and the number of states in each of its leaves. It is computed exactly as
 * the partition's owners compute their trees for anti-entropy. So a backup can compare a file with an owner, and fetch
 * only the leaves that differ ({@link PartitionChanges}).
 */
final class LeafTotals {
    private static final int HASH_BYTES = MerkleTree.LEAVES * Long.BYTES;
    static final int ENCODED_BYTES = HASH_BYTES + MerkleTree.LEAVES * Integer.BYTES;

    private final MerkleTree tree;
    private final int[] keyCounts;

    LeafTotals() {
        this(new MerkleTree(), new int[MerkleTree.LEAVES]);
    }

    private LeafTotals(MerkleTree tree, int[] keyCounts) {
        this.tree = tree;
        this.keyCounts = keyCounts;
    }

    /** @param partitions Q */
    void add(Message.KeyState keyState, int partitions) {
        int leaf = MerkleTree.leafOf(keyState.key().token(), partitions);
        tree.add(leaf, MerkleTree.entryHash(keyState.key().token(), keyState.digest()));
        keyCounts[leaf]++;
    }

    long root() {
        return tree.root();
    }

    /** The leaves that differ from those of an owner. */
    BitSet differing(long[] leaves) {
        BitSet differing = new BitSet();
        for (int leaf = 0; leaf < leaves.length; leaf++) {
            differing.set(leaf, tree.leaf(leaf) != leaves[leaf]);
        }
        return differing;
    }

    /** How many states there are in {@code leaves}. */
    long keysIn(BitSet leaves) {
        return leaves.stream().mapToLong(leaf -> keyCounts[leaf]).sum();
    }

    /** The root of the tree with {@code replaced} taken from {@code newer}. */
    long rootWith(BitSet replaced, LeafTotals newer) {
        long[] leaves = new long[MerkleTree.LEAVES];
        for (int leaf = 0; leaf < leaves.length; leaf++) {
            leaves[leaf] = replaced.get(leaf) ? newer.tree.leaf(leaf) : tree.leaf(leaf);
        }
        return new MerkleTree(leaves).root();
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(ENCODED_BYTES);
        for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
            out.putLong(tree.leaf(leaf));
        }
        for (int count : keyCounts) {
            out.putInt(count);
        }
        return out.flip();
    }

    static LeafTotals decode(ByteBuffer in) {
        if (in.remaining() != ENCODED_BYTES) {
            throw new MalformedException("the leaves have the wrong size");
        }
        long[] leaves = new long[MerkleTree.LEAVES];
        in.asLongBuffer().get(leaves);
        int[] keyCounts = new int[MerkleTree.LEAVES];
        in.position(HASH_BYTES).asIntBuffer().get(keyCounts);
        return new LeafTotals(new MerkleTree(leaves), keyCounts);
    }
}
