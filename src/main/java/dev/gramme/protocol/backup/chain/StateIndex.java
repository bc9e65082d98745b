package dev.gramme.protocol.backup.chain;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.Message;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The current states of a chain, without their keys and values. A state can be <em>ticked off</em> when it is found: by
 * a backup at the owners, or by a restore in a file. Each state takes about 20 bytes of its {@link Memory}.
 * Not thread-safe.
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

    /** Provides the room for the entries, which may lie outside the heap. Nothing is given back. */
    public interface Memory {
        LongBuffer allocate(int longs);
    }

    private static final long TICKED = Long.MIN_VALUE;
    /** An entry is its hash, and a detail with the tick (1 bit), the number of its kind (31) and its size (32). */
    private static final int ENTRY_LONGS = 2;

    private final Memory memory;
    /** For each leaf, its entries in ascending order of their hashes. */
    private final LongBuffer[] entries = new LongBuffer[MerkleTree.LEAVES];

    private final int[] sizes = new int[MerkleTree.LEAVES];
    private final MerkleTree tree = new MerkleTree();
    private final List<StateKind> kinds = new ArrayList<>();
    private final Map<StateKind, Integer> kindNumbers = new LinkedHashMap<>();
    private int lastKind;
    private long stateCount;
    private long valueCount;
    private long bytes;

    public StateIndex(Memory memory) {
        this.memory = memory;
        Arrays.fill(entries, LongBuffer.allocate(0));
    }

    /** Returns an empty index in the same memory. */
    StateIndex another() {
        return new StateIndex(memory);
    }

    private static long hashOf(Message.KeyState keyState) {
        return MerkleTree.entryHash(keyState.key().token(), keyState.digest());
    }

    /** Returns what {@link Arrays#binarySearch} would. */
    private int find(int leaf, long hash) {
        int low = 0;
        for (int high = sizes[leaf] - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            long found = entries[leaf].get(ENTRY_LONGS * middle);
            if (found == hash) {
                return middle;
            }
            low = found < hash ? middle + 1 : low;
            high = found < hash ? high : middle - 1;
        }
        return -low - 1;
    }

    private long detail(int leaf, int at) {
        return entries[leaf].get(ENTRY_LONGS * at + 1);
    }

    private void setDetail(int leaf, int at, long detail) {
        entries[leaf].put(ENTRY_LONGS * at + 1, detail);
    }

    /** @throws MalformedException if the state is there already */
    public void add(Entry entry) {
        int leaf = entry.leaf;
        int at = -find(leaf, entry.hash) - 1;
        if (at < 0) {
            throw new MalformedException("a state is added twice");
        }
        makeRoom(leaf);
        move(leaf, at, at + 1, sizes[leaf] - at);
        entries[leaf].put(ENTRY_LONGS * at, entry.hash);
        setDetail(leaf, at, (long) numberOf(entry.kind) << Integer.SIZE | entry.bytes);
        count(entry, 1);
    }

    /** States of one kind mostly come in a row, so remembering the last one saves a lookup. */
    private int numberOf(StateKind kind) {
        if (kinds.isEmpty() || !kinds.get(lastKind).equals(kind)) {
            lastKind = kindNumbers.computeIfAbsent(kind, first -> kinds.size());
            if (lastKind == kinds.size()) {
                kinds.add(kind);
            }
        }
        return lastKind;
    }

    /**
     * An outgrown buffer is never freed, so growing wastes memory. Leaves are of similar size and are mostly filled in
     * order, so a leaf gets room for a quarter more than the one before it has, and seldom grows again.
     */
    private void makeRoom(int leaf) {
        LongBuffer full = entries[leaf];
        int size = sizes[leaf];
        if (full.capacity() == ENTRY_LONGS * size) {
            int before = leaf == 0 ? 0 : sizes[leaf - 1];
            entries[leaf] = memory.allocate(ENTRY_LONGS * (Math.max(size + size / 2, before + before / 4) + 1))
                    .put(0, full, 0, full.capacity());
        }
    }

    private void move(int leaf, int from, int to, int count) {
        entries[leaf].put(ENTRY_LONGS * to, entries[leaf], ENTRY_LONGS * from, ENTRY_LONGS * count);
    }

    /** @throws MalformedException if there is no such state */
    public void remove(int leaf, long hash) {
        int at = find(leaf, hash);
        if (at < 0) {
            throw new MalformedException("a state is removed that no earlier file has");
        }
        count(entry(leaf, at), -1);
        move(leaf, at + 1, at, sizes[leaf] - at);
    }

    private void count(Entry entry, int sign) {
        sizes[entry.leaf] += sign;
        tree.add(entry.leaf, sign * entry.hash);
        stateCount += sign;
        valueCount += entry.kind.hasValue() ? sign : 0;
        bytes += (long) sign * entry.bytes;
    }

    private Entry entry(int leaf, int at) {
        long detail = detail(leaf, at) & ~TICKED;
        return new Entry(
                leaf, entries[leaf].get(ENTRY_LONGS * at), kinds.get((int) (detail >>> Integer.SIZE)), (int) detail);
    }

    /** Looks only at the key and the digest. */
    public boolean contains(Message.KeyState keyState, int partitions) {
        return find(MerkleTree.leafOf(keyState.key().token(), partitions), hashOf(keyState)) >= 0;
    }

    /**
     * Marks a state as found. Returns false if it is not in the index, because a later file has replaced or removed it
     * or it is new; or if it was found before, so that a state that is stored in two files is used only once.
     */
    public boolean tickOff(Message.KeyState keyState, int partitions) {
        int leaf = MerkleTree.leafOf(keyState.key().token(), partitions);
        int at = find(leaf, hashOf(keyState));
        if (at < 0 || (detail(leaf, at) & TICKED) != 0) {
            return false;
        }
        setDetail(leaf, at, detail(leaf, at) | TICKED);
        return true;
    }

    void clearTick(Message.KeyState keyState, int partitions) {
        int leaf = MerkleTree.leafOf(keyState.key().token(), partitions);
        int at = find(leaf, hashOf(keyState));
        setDetail(leaf, at, detail(leaf, at) & ~TICKED);
    }

    void clearTicks() {
        for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
            for (int at = 0; at < sizes[leaf]; at++) {
                setDetail(leaf, at, detail(leaf, at) & ~TICKED);
            }
        }
    }

    /** Visits the states that are not ticked off, leaf by leaf. */
    public void forEachOpen(Consumer<Entry> visitor) {
        for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
            for (int at = 0; at < sizes[leaf]; at++) {
                if ((detail(leaf, at) & TICKED) == 0) {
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

    /** Returns the leaves of the Merkle tree over the states. */
    public long[] leaves() {
        long[] leaves = new long[MerkleTree.LEAVES];
        Arrays.setAll(leaves, tree::leaf);
        return leaves;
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
