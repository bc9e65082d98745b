package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/** Merkle trees on a disk with read errors. A tree can't be used once its process has run into one in the partition. */
public record SimMerkleTrees(MerkleTrees trees, SimReadErrors errors) implements MerkleTrees {
    @Override
    public boolean isReady(int partition) {
        return !errors.contains(partition) && trees.isReady(partition);
    }

    @Override
    public Runnable prepareBuild(int partition) {
        if (!isReady(partition)) {
            errors.scan(partition);
        }
        return trees.prepareBuild(partition);
    }

    @Override
    public long root(int partition) {
        return trees.root(partition);
    }

    @Override
    public long[] children(int partition, int level, int index) {
        return trees.children(partition, level, index);
    }

    @Override
    public long[] leaves(int partition) {
        return trees.leaves(partition);
    }

    @Override
    public Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries) {
        errors.scan(partition);
        return trees.keys(partition, leaf, after, maxEntries);
    }
}
