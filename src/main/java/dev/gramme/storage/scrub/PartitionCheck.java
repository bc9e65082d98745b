package dev.gramme.storage.scrub;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.partition.PartitionFiles;
import dev.gramme.storage.run.EntryCursor;
import dev.gramme.storage.run.RunEntry;
import dev.gramme.storage.run.RunFile;
import dev.gramme.storage.run.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs one partition's file. It first reads the states in token order. It checks that the file is not truncated, the
 * checksums, each state against its digest, and each stored leaf of the Merkle tree against the sum of its states'
 * hashes. Then {@link IndexCheck} reads the rest, above all the key index. A damaged file is quarantined and replaced
 * by its intact states; a wrong index is only rebuilt.
 *
 * <p>Each call of {@link #next} reads one slice of whole leaves, about {@link #SLICE_BYTES}. For each slice the file is
 * opened a second time, so that it is really read from the disk. That reads up to half a megabyte, which does not count
 * for the slice. Nothing may commit to the file meanwhile, so a slice is short.
 */
final class PartitionCheck implements ScrubTask {
    static final int SLICE_BYTES = 2 << 20;
    /**
     * The number of keys of each slice that are also looked up in the other order (by name or by token), at the cost of
     * one read each.
     */
    static final int SAMPLES = 16;

    private final PartitionFiles files;
    private final Path path;
    private final int partition;
    private final int partitions;
    private final IndexCheck indexCheck;
    /** Where the next slice begins; {@link MerkleTree#LEAVES} when all states are read. */
    private int firstLeaf;

    /** @param partitions Q */
    PartitionCheck(PartitionFiles files, Path path, int partition, int partitions) {
        this.files = files;
        this.path = path;
        this.partition = partition;
        this.partitions = partitions;
        this.indexCheck = new IndexCheck(path, partitions);
    }

    @Override
    public ScrubSlice next() {
        try {
            // Opens the file, if it is closed, as any reader does. That reports damage by itself.
            files.query(partition, file -> file);
        } catch (StoreBrokenException reported) {
            if (StoreFailure.of(reported) != StoreFailure.DAMAGED && !Disk.isFull(reported)) {
                throw reported;
            }
            return ScrubSlice.damaged(0, ScrubFinding.now(path, -1, String.valueOf(reported.getMessage())));
        }
        return Objects.requireNonNull(
                files.exclusively(partition, () -> files.known().has(partition) ? readSlice() : ScrubSlice.NOTHING));
    }

    private ScrubSlice readSlice() {
        DamageConfirmation confirmation = new DamageConfirmation();
        StateFile.FileVersion validVersion = files.known().fileVersion(partition);
        try {
            for (int attempt = 1; ; attempt++) {
                ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(
                        path,
                        validVersion == null ? StateFile.FileVersion.UNKNOWN : validVersion,
                        files.context().disk());
                try (bytes) {
                    return read(bytes, validVersion);
                } catch (RuntimeException broken) {
                    if (confirmation.isConfirmedBy(broken)) {
                        String what = broken instanceof StoreBrokenException
                                ? String.valueOf(broken.getMessage())
                                : "the file " + path + " can't be read: " + broken.getMessage();
                        return quarantine(bytes.bytesRead(), bytes.lastOffset(), what, broken);
                    }
                    if (attempt == DamageConfirmation.ATTEMPTS) {
                        throw files.context().unavailableFiles().report(path, broken);
                    }
                }
            }
        } catch (NoSuchFileException missing) {
            files.reportMissing(partition);
            return ScrubSlice.damaged(0, ScrubFinding.now(path, -1, "the file " + path + " is missing"));
        } catch (IOException failure) {
            throw new UncheckedIOException(path + " could not be opened for the scrub", failure);
        }
    }

    /** @param offset where in the file the damage is */
    private ScrubSlice quarantine(long bytesRead, long offset, String what, Exception cause) {
        String where = " (found by the scrub at byte " + offset + ")";
        files.quarantine().replaceDamaged(partition, new StoreBrokenException(what + where, cause));
        return ScrubSlice.damaged(bytesRead, ScrubFinding.now(path, offset, what));
    }

    private ScrubSlice read(ReadOnlyStoreFile bytes, StateFile.@Nullable FileVersion validVersion) {
        RunFile file = RunFile.openReadOnly(path, bytes, partitions);
        if (validVersion != null && (file == null || file.fileVersion().isShorterThan(validVersion))) {
            throw broken("has lost its end: it has " + (file == null ? "nothing" : file.fileVersion())
                    + ", and should have at least " + validVersion);
        }
        if (file == null) {
            return ScrubSlice.sound(/* records= */ 0, bytes.bytesRead(), /* more= */ false);
        }
        try (Snapshot snapshot = file.snapshot()) {
            return read(snapshot, bytes);
        }
    }

    private ScrubSlice read(Snapshot file, ReadOnlyStoreFile bytes) {
        long end = bytes.bytesRead() + SLICE_BYTES;
        long records = firstLeaf < MerkleTree.LEAVES ? readRecords(file, bytes, end) : 0;
        if (firstLeaf < MerkleTree.LEAVES) {
            return ScrubSlice.sound(records, bytes.bytesRead(), /* more= */ true);
        }
        String mismatch = indexCheck.read(file, bytes, end);
        if (mismatch != null) {
            files.compaction().requestRebuild(partition);
            String what = "the file " + path + " " + mismatch + "; its index is built again";
            return ScrubSlice.damaged(bytes.bytesRead(), ScrubFinding.now(path, -1, what));
        }
        return ScrubSlice.sound(records, bytes.bytesRead(), !indexCheck.isDone());
    }

    /** Reads whole leaves, until {@code bytes} has read {@code endBytes}. Returns how many states they have. */
    private long readRecords(Snapshot file, ReadOnlyStoreFile bytes, long endBytes) {
        LeafSums sums = new LeafSums(file.leaves(), firstLeaf);
        Key first = Key.positionBefore(MerkleTree.firstTokenHigh(partition, firstLeaf, partitions));
        EntryCursor cursor = file.statesWithFilterCheck(StateKeys.of(first));
        long records = 0;
        for (RunEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            byte[] record = entry.name();
            Key key = StateKeys.key(record);
            int leaf = MerkleTree.leafOf(key.token(), partitions);
            if (key.token().partition(partitions) != partition || leaf < sums.leaf) {
                throw broken("has a key in the wrong place: " + StateFormat.fingerprint(record));
            }
            boolean isNextLeaf = leaf != sums.leaf;
            sums.advanceTo(leaf);
            if (isNextLeaf && bytes.bytesRead() >= endBytes) {
                firstLeaf = leaf;
                return records;
            }
            if (!entry.isRemoval()) {
                indexCheck.checkState(file, entry, records < SAMPLES);
                sums.add(MerkleTree.entryHash(key.token(), entry.digest()));
                records++;
            }
        }
        sums.advanceTo(MerkleTree.LEAVES);
        firstLeaf = MerkleTree.LEAVES;
        return records;
    }

    private StoreBrokenException broken(String what) {
        return new StoreBrokenException("the file " + path + " " + what);
    }

    /** Adds up the states of each leaf, and compares the sum with the leaf in the file. */
    private final class LeafSums {
        private final long[] expected;
        private int leaf;
        private long sum;

        LeafSums(long[] leaves, int leaf) {
            this.expected = leaves;
            this.leaf = leaf;
        }

        void add(long entry) {
            sum += entry;
        }

        /** All states before the leaf {@code next} have been read. */
        void advanceTo(int next) {
            for (; leaf < next; leaf++) {
                if (sum != expected[leaf]) {
                    throw broken("has records that do not match leaf " + leaf + " of its Merkle tree");
                }
                sum = 0;
            }
        }
    }
}
