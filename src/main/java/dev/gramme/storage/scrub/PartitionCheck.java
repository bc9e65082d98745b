package dev.gramme.storage.scrub;

import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Snapshot;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs one partition's file. It checks that the file is not truncated. {@link StateCheck} then reads the states in
 * token order, and {@link IndexCheck} the rest, above all the key index. A damaged file is quarantined and replaced by
 * its intact states; a wrong index is only rebuilt.
 */
final class PartitionCheck extends FileCheck {
    private final PartitionFiles files;
    private final int partition;
    private final int partitions;
    private final IndexCheck indexCheck;
    /**
     * The leaf of the Merkle tree, a range of tokens, at which the next slice begins; {@link MerkleTree#LEAVES} when
     * all states are read.
     */
    private int firstLeaf;

    /** @param partitions Q */
    PartitionCheck(PartitionFiles files, Path path, int partition, int partitions) {
        super(path, files.context());
        this.files = files;
        this.partition = partition;
        this.partitions = partitions;
        this.indexCheck = new IndexCheck(path, partitions, this::bytesRead);
    }

    @Override
    @Nullable
    ScrubSlice withPin(Function<PinnedVersion, @Nullable ScrubSlice> open) {
        // Opens the file, if it is closed, as any reader does. That reports damage by itself.
        files.query(partition, file -> file);
        return files.exclusively(
                partition,
                () -> files.pin(partition) instanceof PinnedVersion pinned ? open.apply(pinned) : ScrubSlice.NOTHING);
    }

    @Override
    ScrubSlice missing() {
        files.reportMissing(partition);
        return ScrubSlice.damaged(
                /* bytes= */ 0, ScrubFinding.now(path, /* offset= */ -1, "the file " + path + " is missing"));
    }

    @Override
    Slices resume(ReadOnlyStoreFile bytes, StateFile.FileVersion version) {
        PartitionFile found = PartitionFile.openReadOnly(path, bytes, partitions);
        if (found == null || found.fileVersion().isShorterThan(version)) {
            throw new StoreBrokenException("the file " + path + " has lost its end: it has "
                    + (found == null ? "nothing" : found.fileVersion()) + ", and should have at least " + version);
        }
        // This snapshot need not be closed, because FileCheck closes the whole read-only file.
        Snapshot snapshot = found.snapshot();
        StateCheck states =
                firstLeaf < MerkleTree.LEAVES ? new StateCheck(snapshot, path, partition, partitions, firstLeaf) : null;
        return end -> read(snapshot, states, end);
    }

    private ScrubSlice read(Snapshot snapshot, @Nullable StateCheck states, long end) {
        long rows = 0;
        if (states != null && firstLeaf < MerkleTree.LEAVES) {
            rows = states.read(indexCheck, () -> bytesRead() >= end);
            firstLeaf = states.leaf();
        }
        String mismatch = firstLeaf < MerkleTree.LEAVES ? null : indexCheck.read(snapshot, end);
        if (mismatch != null) {
            files.compaction().requestRebuild(partition);
            String what = "the file " + path + " " + mismatch + "; its index is built again";
            return ScrubSlice.damaged(/* bytes= */ 0, ScrubFinding.now(path, /* offset= */ -1, what));
        }
        return ScrubSlice.sound(rows, /* bytes= */ 0, !indexCheck.isDone());
    }
}
