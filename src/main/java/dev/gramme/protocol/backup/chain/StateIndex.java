package dev.gramme.protocol.backup.chain;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The current states of a chain, without their keys and values. A state can be <em>ticked off</em> when it is found: by
 * a backup at the owners, or by a restore in a file. It takes about 20 bytes of heap for each state. Not thread-safe.
 */
public final class StateIndex {
    /** @param bytes the size of the key and its state */
    public record Entry(int leaf, long hash, StateKind kind, int bytes) {
        public static Entry of(Message.KeyState keyState, int partitions) {
            return new Entry(
                    MerkleTree.leafOf(keyState.key().token(), partitions),
                    hashOf(keyState),
                    StateKind.of(keyState),
                    keyState.key().sizeBytes() + StateCodec.sizeHint(keyState.state()));
        }
    }

    private static final long TICKED = Long.MIN_VALUE;
    private static final long[] NONE = {};

    /** For each leaf, its hashes in ascending order. */
    private final long[][] hashes = new long[MerkleTree.LEAVES][];
    /** For each hash, the tick (1 bit), the number of its kind (31) and its size (32). */
    private final long[][] details = new long[MerkleTree.LEAVES][];

    private final int[] sizes = new int[MerkleTree.LEAVES];
    private final MerkleTree tree = new MerkleTree();
    private final List<StateKind> kinds = new ArrayList<>();
    private final Map<StateKind, Integer> kindNumbers = new LinkedHashMap<>();
    private long stateCount;
    private long valueCount;
    private long bytes;

    public StateIndex() {
        Arrays.fill(hashes, NONE);
        Arrays.fill(details, NONE);
    }

    private static long hashOf(Message.KeyState keyState) {
        return MerkleTree.entryHash(keyState.key().token(), keyState.digest());
    }

    private int find(int leaf, long hash) {
        return Arrays.binarySearch(hashes[leaf], 0, sizes[leaf], hash);
    }

    /** @throws MalformedException if the state is there already */
    public void add(Entry entry) {
        int leaf = entry.leaf;
        int at = -find(leaf, entry.hash) - 1;
        if (at < 0) {
            throw new MalformedException("a state is added twice");
        }
        if (kindNumbers.putIfAbsent(entry.kind, kinds.size()) == null) {
            kinds.add(entry.kind);
        }
        long kind = Objects.requireNonNull(kindNumbers.get(entry.kind));
        hashes[leaf] = inserted(hashes[leaf], sizes[leaf], at, entry.hash);
        details[leaf] = inserted(details[leaf], sizes[leaf], at, kind << Integer.SIZE | entry.bytes);
        count(entry, 1);
    }

    private static long[] inserted(long[] array, int size, int at, long value) {
        long[] larger = size < array.length ? array : Arrays.copyOf(array, size + size / 4 + 2);
        System.arraycopy(larger, at, larger, at + 1, size - at);
        larger[at] = value;
        return larger;
    }

    /** @throws MalformedException if there is no such state */
    public void remove(int leaf, long hash) {
        int at = find(leaf, hash);
        if (at < 0) {
            throw new MalformedException("a state is removed that no earlier file has");
        }
        count(entry(leaf, at), -1);
        System.arraycopy(hashes[leaf], at + 1, hashes[leaf], at, sizes[leaf] - at);
        System.arraycopy(details[leaf], at + 1, details[leaf], at, sizes[leaf] - at);
    }

    private void count(Entry entry, int sign) {
        sizes[entry.leaf] += sign;
        tree.add(entry.leaf, sign * entry.hash);
        stateCount += sign;
        valueCount += entry.kind.hasValue() ? sign : 0;
        bytes += (long) sign * entry.bytes;
    }

    private Entry entry(int leaf, int at) {
        long detail = details[leaf][at] & ~TICKED;
        return new Entry(leaf, hashes[leaf][at], kinds.get((int) (detail >>> Integer.SIZE)), (int) detail);
    }

    /** Looks only at the key and the digest. */
    public boolean contains(Message.KeyState keyState, int partitions) {
        return find(MerkleTree.leafOf(keyState.key().token(), partitions), hashOf(keyState)) >= 0;
    }

    /** Returns false if the state is not in the index, or was ticked off before. */
    public boolean tickOff(Message.KeyState keyState, int partitions) {
        int leaf = MerkleTree.leafOf(keyState.key().token(), partitions);
        int at = find(leaf, hashOf(keyState));
        if (at < 0 || (details[leaf][at] & TICKED) != 0) {
            return false;
        }
        details[leaf][at] |= TICKED;
        return true;
    }

    void clearTicks() {
        for (long[] ofLeaf : details) {
            Arrays.setAll(ofLeaf, at -> ofLeaf[at] & ~TICKED);
        }
    }

    /** Visits the states that are not ticked off, leaf by leaf. The visitor may remove the one that it is given. */
    public void forEachOpen(Consumer<Entry> visitor) {
        for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
            for (int at = sizes[leaf] - 1; at >= 0; at--) {
                if ((details[leaf][at] & TICKED) == 0) {
                    visitor.accept(entry(leaf, at));
                }
            }
        }
    }

    /** Returns the leaves that differ from those of an owner. */
    public BitSet differing(long[] leaves) {
        BitSet differing = new BitSet();
        for (int leaf = 0; leaf < leaves.length; leaf++) {
            differing.set(leaf, tree.leaf(leaf) != leaves[leaf]);
        }
        return differing;
    }

    /** Returns the root of the Merkle tree over the states of both indexes. */
    long rootWith(StateIndex other) {
        long[] leaves = new long[MerkleTree.LEAVES];
        Arrays.setAll(leaves, leaf -> tree.leaf(leaf) + other.tree.leaf(leaf));
        return new MerkleTree(leaves).root();
    }

    public long root() {
        return tree.root();
    }

    public long stateCount() {
        return stateCount;
    }

    long valueCount() {
        return valueCount;
    }

    public long bytes() {
        return bytes;
    }
}
