package dev.gramme.protocol.antientropy;

import static dev.gramme.model.version.Hashes.mix;

import dev.gramme.model.ring.Token;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The Merkle tree of one partition: a root, 16 and then 256 nodes, and 4,096 leaves, in 35 KB (Merkle 1987; DeCandia et
 * al. 2007, 4.7). Not thread-safe.
 *
 * <p>Each leaf covers an equal range of the partition's tokens. An <i>entry</i> is a key with the digest of its state.
 * A leaf is the sum, modulo 2^64, of the {@linkplain #entryHash hashes} of its entries. This is one of the simplest
 * incremental hashes (AdHASH, Bellare and Micciancio 1997). So a write exchanges the old entry for the new one without
 * reading the others, in any order, and removing an entry restores the earlier sum. A node is a hash of its children in
 * order. It is computed when it is needed and a child has changed. In an empty tree everything is 0.
 *
 * <p><b>Differences that the tree misses.</b> A single entry that differs always shows in its leaf. Different digests
 * of one key have different hashes (except for one value in 2^64, because no hash is 0), and a sum changes when one
 * term does. Several differences can cancel each other by chance, once in 2^64 leaves that differ. Likewise, different
 * children can have the same hash. Such a difference stays until the next write to that leaf, or until a read repairs
 * what it finds. A leaf whose keys cancel to 0 looks empty to reads too.
 *
 * <p>An attacker has better chances. Somebody who can choose very many keys and knows the digests in advance could
 * compute sets that cancel (Wagner 2002). But digests depend on the random ids of the writing replicas and on counters
 * that a writer does not choose, and the only gain would be that the writer's own keys are hidden or not repaired. A
 * sum is better than an exclusive or, in which an entry that is added twice disappears.
 */
public final class MerkleTree {
    /** Children of a node. */
    public static final int FAN_OUT = 16;
    /** The level of the leaves; the root has level 0. */
    public static final int LEAF_LEVEL = 3;

    public static final int LEAVES = 4096;

    private static final int LEAF_BITS = 12;
    private static final int CHILD_BITS = 4;
    /** Where each level begins in {@link #inner}. */
    private static final int[] LEVEL_START = {0, 1, 17};

    private static final int LEAF_PARENTS = 256;
    private static final long ENTRY_SEED = 0x6A09E667F3BCC909L;
    private static final long NODE_SEED = 0xBB67AE8584CAA73BL;

    /** May hold the leaves of other trees too; those of this one begin at {@link #firstLeaf}. */
    private final long[] leaves;

    private final int firstLeaf;
    private final long[] inner = new long[LEVEL_START[2] + LEAF_PARENTS];
    /** The parents of leaves that have changed since the parent was computed. */
    private final BitSet stale = new BitSet(LEAF_PARENTS);

    /** Creates an empty tree. */
    public MerkleTree() {
        this(new long[LEAVES], 0);
    }

    private MerkleTree(long[] leaves, int firstLeaf) {
        this.leaves = leaves;
        this.firstLeaf = firstLeaf;
    }

    /** @param leaves all leaves, in order; copied */
    public MerkleTree(long[] leaves) {
        this(leaves.clone(), 0);
        if (leaves.length != LEAVES) {
            throw new IllegalArgumentException("a tree has " + LEAVES + " leaves, not " + leaves.length);
        }
        stale.set(0, LEAF_PARENTS);
    }

    /** Creates empty trees whose leaves lie in one array. The garbage collector does not copy such a large one. */
    public static List<MerkleTree> inOneArray(int count) {
        long[] leaves = new long[count * LEAVES];
        return IntStream.range(0, count)
                .mapToObj(i -> new MerkleTree(leaves, i * LEAVES))
                .toList();
    }

    /** Replaces all leaves with those of another tree. */
    public void copyFrom(MerkleTree other) {
        System.arraycopy(other.leaves, other.firstLeaf, leaves, firstLeaf, LEAVES);
        stale.set(0, LEAF_PARENTS);
    }

    /**
     * Returns the leaf of a key with this token, in the partition that contains the token.
     *
     * @param partitions Q, the number of equal partitions of the ring
     */
    public static int leafOf(Token token, int partitions) {
        // The high 64 bits of the product are the partition. The low ones say how far into the partition the token
        // lies.
        return (int) (token.high() * partitions >>> Long.SIZE - LEAF_BITS);
    }

    /**
     * Returns where a leaf begins on the ring.
     *
     * @return the first 64 bits of the lowest token in the leaf
     */
    public static long firstTokenHigh(int partition, int leaf, int partitions) {
        BigInteger place = BigInteger.valueOf((long) partition * LEAVES + leaf).shiftLeft(Long.SIZE - LEAF_BITS);
        BigInteger share = BigInteger.valueOf(partitions);
        // The inverse of leafOf. It rounds up, because a token that is rounded down still lies in the leaf before.
        return place.add(share).subtract(BigInteger.ONE).divide(share).longValue();
    }

    /**
     * Returns what an entry adds to its leaf.
     *
     * @param token the key's token
     * @param digest the digest of the key's state
     * @return never 0, so that an entry always changes the sum
     */
    public static long entryHash(Token token, long digest) {
        long hash = mix(mix(mix(ENTRY_SEED ^ token.high()) ^ token.low()) ^ digest);
        return hash == 0 ? 1 : hash;
    }

    /** @param entry a hash from {@link #entryHash} */
    public void add(int leaf, long entry) {
        replace(leaf, 0, entry);
    }

    /** Replaces the hash of an entry; 0 stands for no entry. */
    public void replace(int leaf, long before, long after) {
        leaves[firstLeaf + Objects.checkIndex(leaf, LEAVES)] += after - before;
        stale.set(leaf >>> CHILD_BITS);
    }

    public long leaf(int index) {
        return leaves[firstLeaf + Objects.checkIndex(index, LEAVES)];
    }

    /** Returns the hash of the whole tree; 0 if it is empty. */
    public long root() {
        refresh();
        return inner[0];
    }

    /**
     * Returns a copy of the hashes of a node's children.
     *
     * @param level the node's level, from 0 to {@link #LEAF_LEVEL} - 1
     * @param index the node's position in its level, from 0
     */
    public long[] children(int level, int index) {
        if (level < 0 || level >= LEAF_LEVEL || index < 0 || index >= 1 << CHILD_BITS * level) {
            throw new IllegalArgumentException("a tree has no inner node at level " + level + ", index " + index);
        }
        int first = index * FAN_OUT;
        if (level == LEAF_LEVEL - 1) {
            return Arrays.copyOfRange(leaves, firstLeaf + first, firstLeaf + first + FAN_OUT);
        }
        refresh();
        int start = LEVEL_START[level + 1] + first;
        return Arrays.copyOfRange(inner, start, start + FAN_OUT);
    }

    private void refresh() {
        if (stale.isEmpty()) {
            return;
        }
        BitSet over = new BitSet(FAN_OUT);
        for (int node = stale.nextSetBit(0); node >= 0; node = stale.nextSetBit(node + 1)) {
            inner[LEVEL_START[2] + node] = hash(leaves, firstLeaf + node * FAN_OUT);
            over.set(node >>> CHILD_BITS);
        }
        stale.clear();
        for (int node = over.nextSetBit(0); node >= 0; node = over.nextSetBit(node + 1)) {
            inner[LEVEL_START[1] + node] = hash(inner, LEVEL_START[2] + node * FAN_OUT);
        }
        inner[0] = hash(inner, LEVEL_START[1]);
    }

    private static long hash(long[] hashes, int start) {
        long hash = NODE_SEED;
        long any = 0;
        for (int i = start; i < start + FAN_OUT; i++) {
            hash = mix(hash ^ hashes[i]);
            any |= hashes[i];
        }
        // 0 is reserved for an empty subtree, so that a new tree is valid without any hashing, and callers can tell an
        // empty partition by its root.
        if (any == 0) {
            return 0;
        }
        return hash == 0 ? 1 : hash;
    }
}
