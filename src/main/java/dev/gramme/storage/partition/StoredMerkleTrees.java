package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.StateHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle trees for anti-entropy, one for each partition. A tree covers what readers see: it starts from the leaves
 * stored in the partition's file, and applies the memtable. A leaf is the sum of one hash for each key, made from its
 * token and its state's digest, so a write just subtracts one hash and adds another.
 *
 * <p>A tree is loaded when it is first needed. From then on it follows each write, by the digests before and after.
 * Checkpoints change nothing that readers see, and so no tree. A tree is thrown away when the partition's file loses
 * states, or when other trees need its room: at most {@link #MAX_LOADED} are loaded, of 35 KB each, so 18 MB.
 *
 * <p>Only a partition's data loop uses its tree; that is loop {@code partition % loops}.
 *
 * <p>A digest of 0 stands for an absent key.
 */
public final class StoredMerkleTrees implements MerkleTrees {
    public static final int MAX_LOADED = 512;

    /**
     * Trees are allocated this many at a time, in an array so large that the native garbage collector never copies it.
     */
    private static final int TREES_PER_ARRAY = 8;

    /**
     * @param losses of the partition's file when the tree was loaded. If there are more by now, the tree covers states
     *     that are gone
     */
    private record Loaded(MerkleTree tree, int losses) {}

    /** @param digests gives the digest in the file for a row key of the memtable; null if it was not read */
    private record FilePart(MerkleTree tree, Function<byte[], @Nullable Long> digests) {}

    private final StateStore states;
    private final PartitionFiles files;
    private final PartitionMemtable[] memtables;
    private final int maxLoadedPerLoop;
    /** By loop, the partitions whose trees are loaded; the one that was used longest ago comes first. */
    private final List<List<Integer>> recentlyUsed = new ArrayList<>();

    private final @Nullable Loaded[] loaded;

    /** Trees that belong to no partition now. All loops share them. */
    private final Queue<MerkleTree> spare = new ConcurrentLinkedQueue<>();

    StoredMerkleTrees(StateStore states, PartitionFiles files, PartitionMemtable[] memtables, int loops) {
        this.states = states;
        this.files = files;
        this.memtables = memtables;
        this.maxLoadedPerLoop = Math.max(1, MAX_LOADED / loops);
        this.loaded = new Loaded[memtables.length];
        for (int i = 0; i < loops; i++) {
            recentlyUsed.add(new ArrayList<>());
        }
    }

    @Override
    public boolean isReady(int partition) {
        Loaded held = loaded[partition];
        return held != null && held.losses == files.known().losses(partition);
    }

    @Override
    public Runnable prepareBuild(int partition) {
        int losses = files.known().losses(partition);
        int revision = files.known().revision(partition);
        Layer top = memtables[partition].top();
        FilePart file = top.hidesFile() || !files.known().has(partition)
                ? new FilePart(new MerkleTree(), key -> 0L)
                : files.query(partition, snapshot -> read(snapshot, top, revision));
        return () -> {
            // The file has vanished, or a flush has ended: a state that it moved may be counted in neither place.
            if (file != null
                    && !isReady(partition)
                    && addChanges(file, top)
                    && revision == files.known().revision(partition)
                    && top == memtables[partition].top()) {
                makeRoom(partition);
                loaded[partition] = new Loaded(keep(file.tree), losses);
            }
        };
    }

    /** Copies a tree into a pooled one, which is reused after {@link #unload}. */
    private MerkleTree keep(MerkleTree built) {
        MerkleTree kept = spare.poll();
        // Other loops may take all the new trees first.
        while (kept == null) {
            spare.addAll(MerkleTree.inOneArray(TREES_PER_ARRAY));
            kept = spare.poll();
        }
        kept.copyFrom(built);
        return kept;
    }

    private void makeRoom(int partition) {
        List<Integer> own = recentlyUsed.get(partition % recentlyUsed.size());
        unload(partition);
        if (own.size() >= maxLoadedPerLoop) {
            unload(own.getFirst());
        }
        own.add(partition);
    }

    /** Frees the tree's room. */
    public void unload(int partition) {
        recentlyUsed.get(partition % recentlyUsed.size()).remove(Integer.valueOf(partition));
        Loaded held = loaded[partition];
        loaded[partition] = null;
        if (held != null) {
            spare.add(held.tree);
        }
    }

    private static FilePart read(Snapshot file, Layer top, int revision) {
        Map<Bytes, Long> unnoted = new HashMap<>();
        for (PackedMap.Entry entry : top.states().byToken().entries(/* maxBytes= */ 0)) {
            if (top.states().replaced(entry.key(), revision) == null) {
                unnoted.put(Bytes.of(entry.key()), file.digest(entry.key()));
            }
        }
        return new FilePart(
                new MerkleTree(file.leaves()),
                key -> top.states().replaced(key, revision) instanceof StateHeader noted
                        ? Long.valueOf(noted.digest())
                        : unnoted.get(Bytes.of(key)));
    }

    /** Returns false if a key was written after the file was read, and the memtable does not know what it replaced. */
    private boolean addChanges(FilePart file, Layer top) {
        for (PackedMap.Entry entry : top.states().byToken().entries(MemtableEntry.HEADER_BYTES)) {
            Long replaced = file.digests.apply(entry.key());
            if (replaced == null) {
                return false;
            }
            change(file.tree, StateKeys.key(entry.key()), replaced, new MemtableEntry(entry.value()).digest());
        }
        return true;
    }

    private void change(MerkleTree tree, Key key, long before, long after) {
        tree.replace(MerkleTree.leafOf(key.token(), memtables.length), hash(key, before), hash(key, after));
    }

    private static long hash(Key key, long digest) {
        return digest == 0 ? 0 : MerkleTree.entryHash(key.token(), digest);
    }

    /**
     * Whether the tree is loaded and shows that readers see no state of this key: its leaf is 0. New keys of a small
     * partition mostly have such a leaf. Only the partition's loop may call this.
     */
    boolean provesAbsent(int partition, Key key) {
        Loaded held = loaded[partition];
        return held != null
                && held.tree.leaf(MerkleTree.leafOf(key.token(), memtables.length)) == 0
                && isReady(partition);
    }

    /**
     * Follows a change of a key. Call this before readers see the change.
     *
     * @param after the digest of the new state; 0 if the key is removed
     */
    void beforeChange(int partition, Key key, long after) {
        Loaded held = loaded[partition];
        if (held == null) {
            return;
        }
        try {
            change(held.tree, key, states.digest(partition, key), after);
        } catch (StoreBrokenException alreadyReported) {
            // The old digest can't be read, so the tree can't follow this change. It is built again when it is needed.
            unload(partition);
        }
    }

    /** Readers see nothing of the partition any more. */
    void dropped(int partition) {
        Loaded held = loaded[partition];
        if (held != null) {
            held.tree.copyFrom(new MerkleTree());
        }
    }

    private MerkleTree tree(int partition) {
        Loaded held = loaded[partition];
        if (held == null) {
            throw new IllegalStateException("the Merkle tree of partition " + partition + " must be built first");
        }
        List<Integer> own = recentlyUsed.get(partition % recentlyUsed.size());
        own.remove(Integer.valueOf(partition));
        own.add(partition);
        return held.tree;
    }

    @Override
    public long root(int partition) {
        return tree(partition).root();
    }

    @Override
    public long[] children(int partition, int level, int index) {
        return tree(partition).children(level, index);
    }

    @Override
    public Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries) {
        Key first = after != null
                ? after
                : Key.positionBefore(MerkleTree.firstTokenHigh(partition, leaf, memtables.length));
        return states.page(partition, first, () -> new LeafPageBuilder(leaf, memtables.length, maxEntries));
    }
}
