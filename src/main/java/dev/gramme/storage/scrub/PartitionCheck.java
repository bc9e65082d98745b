package dev.gramme.storage.scrub;

import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.partition.PartitionFiles;
import dev.gramme.storage.partition.PinnedVersion;
import dev.gramme.storage.run.RunFile;
import dev.gramme.storage.run.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs one partition's file. It checks that the file is not truncated. {@link StateCheck} then reads the states in
 * token order, and {@link IndexCheck} the rest, above all the key index. A damaged file is quarantined and replaced by
 * its intact states; a wrong index is only rebuilt.
 *
 * <p>Each call of {@link #next} reads one slice of about {@link #SLICE_BYTES}. The file is opened a second time, so
 * that it is really read from the disk, at a {@link PinnedVersion}, so that commits continue meanwhile. The cost of
 * opening grows with the file, and so does the number of slices that share one opening.
 */
final class PartitionCheck implements ScrubTask {
    static final int SLICE_BYTES = 2 << 20;

    /**
     * A pin keeps the file from reusing space. So the scrub moves on to the newest version when it has read this many
     * times as much as the opening took.
     */
    private static final int READS_PER_OPENING = 32;

    private final PartitionFiles files;
    private final Path path;
    private final int partition;
    private final int partitions;
    private final IndexCheck indexCheck;
    /** Where the next slice begins; {@link MerkleTree#LEAVES} when all states are read. */
    private int firstLeaf;

    private @Nullable Opening opening;
    /** The bytes read through earlier openings. */
    private long earlierBytes;

    /** @param partitions Q */
    PartitionCheck(PartitionFiles files, Path path, int partition, int partitions) {
        this.files = files;
        this.path = path;
        this.partition = partition;
        this.partitions = partitions;
        this.indexCheck = new IndexCheck(path, partitions, this::bytesRead);
    }

    private long bytesRead() {
        return earlierBytes + (opening == null ? 0 : opening.bytes.bytesRead());
    }

    @Override
    public ScrubSlice next() {
        long before = bytesRead();
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            ScrubSlice unread = opening != null && opening.isUsable() ? null : reopen();
            if (unread != null) {
                return unread;
            }
            Opening current = Objects.requireNonNull(opening);
            try {
                return current.readSlice(before);
            } catch (RuntimeException broken) {
                close();
                if (!current.pinned.isHeld()) {
                    return ScrubSlice.sound(/* records= */ 0, bytesRead() - before, /* more= */ true);
                }
                if (confirmation.isConfirmedBy(broken)) {
                    return quarantine(current, broken, bytesRead() - before);
                }
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw files.context().unavailableFiles().report(path, broken);
                }
            }
        }
    }

    /** Returns the task's last slice if there is nothing to read; otherwise null. */
    private @Nullable ScrubSlice reopen() {
        close();
        try {
            // Opens the file, if it is closed, as any reader does. That reports damage by itself.
            files.query(partition, file -> file);
            return files.exclusively(partition, this::open);
        } catch (StoreBrokenException reported) {
            if (StoreFailure.of(reported) != StoreFailure.DAMAGED && !Disk.isFull(reported)) {
                throw reported;
            }
            return ScrubSlice.damaged(0, ScrubFinding.now(path, -1, String.valueOf(reported.getMessage())));
        }
    }

    /** It reads nothing, because it holds the partition's lock. */
    private @Nullable ScrubSlice open() {
        PinnedVersion pinned = PinnedVersion.of(files, partition);
        if (pinned == null) {
            return ScrubSlice.NOTHING;
        }
        try {
            opening = new Opening(
                    pinned,
                    ReadOnlyStoreFile.open(
                            path, pinned.version(), files.context().disk()));
            return null;
        } catch (NoSuchFileException missing) {
            files.reportMissing(partition);
            return ScrubSlice.damaged(0, ScrubFinding.now(path, -1, "the file " + path + " is missing"));
        } catch (IOException failure) {
            throw new UncheckedIOException(path + " could not be opened for the scrub", failure);
        } finally {
            if (opening == null) {
                pinned.close();
            }
        }
    }

    private ScrubSlice quarantine(Opening failed, RuntimeException broken, long bytes) {
        String what = broken instanceof StoreBrokenException
                ? String.valueOf(broken.getMessage())
                : "the file " + path + " can't be read: " + broken.getMessage();
        long offset = failed.bytes.lastOffset();
        String where = " (found by the scrub at byte " + offset + ")";
        return failed.pinned.replaceDamaged(new StoreBrokenException(what + where, broken))
                ? ScrubSlice.damaged(bytes, ScrubFinding.now(path, offset, what))
                : ScrubSlice.sound(/* records= */ 0, bytes, /* more= */ true);
    }

    @Override
    public void close() {
        if (opening instanceof Opening last) {
            earlierBytes = bytesRead();
            opening = null;
            last.pinned.close();
            last.bytes.close();
        }
    }

    /** One version of the file, and the position in it. */
    private final class Opening {
        private final PinnedVersion pinned;
        private final ReadOnlyStoreFile bytes;
        /** Null before the first slice. It ends with {@link #bytes}, and need not be closed. */
        private @Nullable Snapshot file;

        private @Nullable StateCheck states;
        private long openingBytes;

        Opening(PinnedVersion pinned, ReadOnlyStoreFile bytes) {
            this.pinned = pinned;
            this.bytes = bytes;
        }

        boolean isUsable() {
            boolean isNewest = pinned.version().equals(files.known().fileVersion(partition));
            return pinned.isHeld() && (isNewest || bytes.bytesRead() < READS_PER_OPENING * openingBytes);
        }

        /** @param before the task's count of bytes when the slice began */
        ScrubSlice readSlice(long before) {
            Snapshot snapshot = file == null ? begin() : file;
            long end = bytesRead() + SLICE_BYTES;
            long records = 0;
            if (states != null && firstLeaf < MerkleTree.LEAVES) {
                records = states.read(indexCheck, () -> bytesRead() >= end);
                firstLeaf = states.leaf();
            }
            String mismatch = firstLeaf < MerkleTree.LEAVES ? null : indexCheck.read(snapshot, end);
            if (mismatch != null) {
                files.compaction().requestRebuild(partition);
                String what = "the file " + path + " " + mismatch + "; its index is built again";
                return ScrubSlice.damaged(bytesRead() - before, ScrubFinding.now(path, -1, what));
            }
            return ScrubSlice.sound(records, bytesRead() - before, !indexCheck.isDone());
        }

        private Snapshot begin() {
            RunFile found = RunFile.openReadOnly(path, bytes, partitions);
            if (found == null || found.fileVersion().isShorterThan(pinned.version())) {
                throw new StoreBrokenException("the file " + path + " has lost its end: it has "
                        + (found == null ? "nothing" : found.fileVersion()) + ", and should have at least "
                        + pinned.version());
            }
            Snapshot snapshot = found.snapshot();
            file = snapshot;
            if (firstLeaf < MerkleTree.LEAVES) {
                states = new StateCheck(snapshot, path, partition, partitions, firstLeaf);
            }
            openingBytes = bytes.bytesRead();
            return snapshot;
        }
    }
}
