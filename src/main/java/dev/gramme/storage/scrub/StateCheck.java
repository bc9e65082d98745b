package dev.gramme.storage.scrub;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.SstableEntry;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of one version of a partition's file in token order, and compares each stored leaf of the Merkle
 * tree with the sum of its states' hashes. It can't be used any more after it has thrown.
 */
final class StateCheck {
    private final Snapshot file;
    private final Path path;
    private final int partition;
    private final int partitions;
    private final long[] expected;
    private final EntryCursor cursor;

    private @Nullable SstableEntry next;
    private int leaf;
    private long sum;

    /** @param partitions Q */
    StateCheck(Snapshot file, Path path, int partition, int partitions, int firstLeaf) {
        this.file = file;
        this.path = path;
        this.partition = partition;
        this.partitions = partitions;
        this.expected = file.leaves();
        this.leaf = firstLeaf;
        this.cursor = file.checkedStates(
                StateKeys.of(Key.positionBefore(MerkleTree.firstTokenHigh(partition, firstLeaf, partitions))));
        this.next = cursor.next();
    }

    /** The first leaf that is not checked yet; {@link MerkleTree#LEAVES} at the end. */
    int leaf() {
        return leaf;
    }

    /**
     * Reads at least one leaf, and stops when {@code isEnough}. It stops only between leaves, because the next slice
     * may read a newer version of the file, which half a sum would not match. Returns how many states they have.
     */
    long read(IndexCheck index, BooleanSupplier isEnough) {
        long rows = 0;
        for (; next != null; next = cursor.next()) {
            Key key = StateKeys.key(next.name());
            int leafOfKey = MerkleTree.leafOf(key.token(), partitions);
            // The key belongs to another partition, or is out of order. Lookups go by the token, and would miss it.
            if (key.token().partition(partitions) != partition || leafOfKey < leaf) {
                throw broken("has a key in the wrong place: " + StateFormat.fingerprint(next.name()));
            }
            if (leafOfKey > leaf) {
                advanceTo(leafOfKey);
                if (isEnough.getAsBoolean()) {
                    return rows;
                }
            }
            if (!next.isRemoval()) {
                index.checkState(file, next, rows++);
                sum += MerkleTree.entryHash(key.token(), next.digest());
            }
        }
        advanceTo(MerkleTree.LEAVES);
        return rows;
    }

    /** All states before this leaf have been read. */
    private void advanceTo(int nextLeaf) {
        for (; leaf < nextLeaf; leaf++) {
            if (sum != expected[leaf]) {
                throw broken("has records that do not match leaf " + leaf + " of its Merkle tree");
            }
            sum = 0;
        }
    }

    private StoreBrokenException broken(String what) {
        return new StoreBrokenException("the file " + path + " " + what);
    }
}
