package dev.gramme.testing.generators;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Token;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Merkle trees that are computed from a map for every call. Tests compare the trees of other stores with them. */
public final class ReferenceTrees implements MerkleTrees {
    private final int partitions;
    private final IntFunction<SortedMap<Key, VersionSet>> store;
    private final ToLongFunction<VersionSet> digest;

    /** @param store returns the states of a partition */
    public ReferenceTrees(int partitions, IntFunction<SortedMap<Key, VersionSet>> store) {
        this(partitions, store, StateDigest::of);
    }

    /** @param digest replaces {@link StateDigest} */
    public ReferenceTrees(
            int partitions, IntFunction<SortedMap<Key, VersionSet>> store, ToLongFunction<VersionSet> digest) {
        this.partitions = partitions;
        this.store = store;
        this.digest = digest;
    }

    @Override
    public boolean isReady(int partition) {
        return true;
    }

    @Override
    public Runnable prepareBuild(int partition) {
        return () -> {}; // Trees are computed when they are read.
    }

    @Override
    public long root(int partition) {
        return store.apply(partition).isEmpty() ? 0 : tree(partition).root();
    }

    @Override
    public long[] children(int partition, int level, int index) {
        return tree(partition).children(level, index);
    }

    @Override
    public long[] leaves(int partition) {
        MerkleTree tree = tree(partition);
        long[] leaves = new long[MerkleTree.LEAVES];
        Arrays.setAll(leaves, tree::leaf);
        return leaves;
    }

    @Override
    public Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries) {
        List<KeyDigest> entries = new ArrayList<>();
        for (Map.Entry<Key, VersionSet> entry : store.apply(partition).entrySet()) {
            Key key = entry.getKey();
            if (MerkleTree.leafOf(key.token(), partitions) == leaf && (after == null || after.compareTo(key) < 0)) {
                if (entries.size() == maxEntries) {
                    return new Message.Leaf(entries, false);
                }
                entries.add(new KeyDigest(key, digest.applyAsLong(entry.getValue())));
            }
        }
        return new Message.Leaf(entries, true);
    }

    private MerkleTree tree(int partition) {
        MerkleTree tree = new MerkleTree();
        store.apply(partition).forEach((key, state) -> {
            Token token = key.token();
            tree.add(MerkleTree.leafOf(token, partitions), MerkleTree.entryHash(token, digest.applyAsLong(state)));
        });
        return tree;
    }
}
