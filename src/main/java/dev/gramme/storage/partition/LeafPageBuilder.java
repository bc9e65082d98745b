package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.SstableEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Collects the keys of one leaf of a Merkle tree with the digests of their states, which anti-entropy compares when two
 * replicas disagree on that leaf. It decodes no state.
 */
final class LeafPageBuilder implements PartitionScan.PageBuilder<Message.Leaf> {
    private final List<KeyDigest> entries = new ArrayList<>();
    private final int leaf;
    private final int partitions;
    private final int maxEntries;

    LeafPageBuilder(int leaf, int partitions, int maxEntries) {
        this.leaf = leaf;
        this.partitions = partitions;
        this.maxEntries = maxEntries;
    }

    /** Reads only digests, and skips the SSTables whose first token lies behind this leaf. */
    @Override
    public EntryCursor entriesOf(Snapshot file, byte[] firstRowKey) {
        return file.digests(firstRowKey, token -> endsBefore(Key.positionBefore(token)));
    }

    @Override
    public boolean isFull() {
        return entries.size() >= maxEntries;
    }

    @Override
    public boolean endsBefore(Key key) {
        return MerkleTree.leafOf(key.token(), partitions) != leaf;
    }

    @Override
    public void add(Key key, MemtableEntry entry) {
        // The key was purged, and the file does not know that yet. It is not in the leaf's hash, so it is not listed.
        if (!entry.isRemoval()) {
            entries.add(new KeyDigest(key, entry.digest()));
        }
    }

    @Override
    public void add(Key key, SstableEntry stored, Snapshot file) {
        entries.add(new KeyDigest(key, stored.digest()));
    }

    @Override
    public Message.Leaf build(boolean complete) {
        return new Message.Leaf(Collections.unmodifiableList(entries), complete);
    }
}
