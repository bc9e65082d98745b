package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The plan for an incremental backup of one partition: the leaves of its Merkle tree that have changed since its last
 * whole file was written. {@link PartitionBackup} fetches only the keys in these leaves, and writes them to a file of
 * changes ({@link BackupFile}). Changes are always relative to the whole file, so a restore reads at most two files for
 * a partition.
 *
 * @param before the partition's last whole file
 * @param leavesBefore the Merkle tree of that file
 * @param leaves the leaves in which an owner differs from that file, or for which there are hints
 */
record PartitionChanges(BackupManifest.File before, LeafTotals leavesBefore, BitSet leaves) {
    /** If more have changed, the next backup writes a whole file again. */
    private static final int MAX_LEAVES = MerkleTree.LEAVES / 4;
    /** For a smaller partition, finding the changes costs about as much as reading all of it. */
    static final long LEAST_BYTES = 64 << 10;

    private static final long LARGE_BYTES = 256 << 10;

    /**
     * Finds the leaves that have changed.
     *
     * @param byRoot the partition's owners, in groups that hold the same
     * @param hinted keys of which hints were read
     * @return null if the whole partition must be read
     */
    static @Nullable PartitionChanges find(
            int partition,
            int partitions,
            PreviousBackup previous,
            Collection<List<BackupSource>> byRoot,
            Set<Key> hinted) {
        BackupFile.Facts whole = previous.summary(partition);
        if (whole == null
                || whole.plainBytes() < LEAST_BYTES
                || !byRoot.stream()
                        .flatMap(List::stream)
                        .allMatch(owner -> owner.overview().leaves())) {
            return null;
        }
        BackupManifest.File before = whole.entry(partition);
        LeafTotals leavesBefore = whole.leaves();
        BitSet changed = new BitSet();
        hinted.forEach(key -> changed.set(MerkleTree.leafOf(key.token(), partitions)));
        try {
            for (List<BackupSource> same : byRoot) {
                changed.or(leavesBefore.differing(same.getFirst().leaves(partition)));
            }
        } catch (BackupSource.UnavailableException seenAgain) {
            // Reading the whole partition will report the error.
            return null;
        }
        boolean isWorthwhile = !changed.isEmpty() && changed.cardinality() <= MAX_LEAVES;
        return isWorthwhile && previous.isUnchanged(before)
                ? new PartitionChanges(before, leavesBefore, changed)
                : null;
    }

    /**
     * Whether fetching the changes counts against {@code --concurrency}, as copying a whole partition does. That limit
     * matters because an upload buffers its data in memory.
     */
    boolean isLarge() {
        return before.bytes() / MerkleTree.LEAVES * leaves.cardinality() > LARGE_BYTES;
    }

    /** Returns the manifest's entry for the new file of changes. */
    BackupManifest.Changes written(BackupFile.Facts facts) {
        return new BackupManifest.Changes(
                facts.name(),
                facts.keyCount(),
                leavesBefore.keysIn(leaves),
                facts.bytes(),
                facts.sha256(),
                Long.toHexString(leavesBefore.rootWith(leaves, facts.leaves())));
    }
}
