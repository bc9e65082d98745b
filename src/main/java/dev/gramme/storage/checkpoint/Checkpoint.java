package dev.gramme.storage.checkpoint;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.file.ReadError;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogRecovery;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.MemtableFlusher;
import dev.gramme.storage.space.SpaceMonitor;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Carries out a checkpoint. A key that was written a hundred times since the last one is written to its file only once.
 *
 * <ol>
 *   <li>The log begins a new segment.
 *   <li>The memtables of some partitions, or of all, are written to their files, and each file is fsynced; then the
 *       hints.
 *   <li>The log is fsynced. Then the {@linkplain CheckpointFile checkpoint file} names the valid version of each
 *       file, and which segments some file still needs.
 *   <li>The older segments are deleted.
 * </ol>
 *
 * <p>After a crash each file is opened at the version that the checkpoint file names, and the log is replayed for it
 * from the first segment that it still needs. If the crash came before step 3, the file has a later version too. That
 * is ignored, because the power may have failed before it was fsynced.
 *
 * <p>A dropped partition's file is deleted in step 2 by the first checkpoint that begins after the drop was durable.
 * After a crash before step 3, the log still has the drop, and all that was written after it. If a drop is not
 * durable yet, the partition and the old segments wait for the next checkpoint.
 *
 * <p>If a partition's file is unavailable for a long time, its pending changes are written to the log again, so that
 * the old segments can still be deleted.
 *
 * <p>The checkpoint file also saves the fences, because the log segments that record them are deleted. Files are
 * numbered by partition, and the hint file has the number {@code partitions}.
 */
final class Checkpoint {
    private static final System.Logger LOG = System.getLogger(Checkpoint.class.getName());

    private final StorageContext context;
    private final int partitions;
    private final LogWriter writer;
    private final CommitLog log;
    private final StateAndHintStores stores;
    private final MemtableFlusher flusher;
    private final CheckpointPace pace;
    private final SpaceMonitor space;
    private final List<Path> damagedSegments;
    private final CheckpointChoice choice;
    private final CheckpointFileWriter checkpointFile;

    private volatile long flushedNanos = System.nanoTime();

    /**
     * @param damagedSegments to move to the quarantine instead of deleting them. Other threads add to this list
     * @param checkpointed the segments that the files need, as the checkpoint file says
     */
    Checkpoint(
            StateAndHintStores stores,
            LogWriter writer,
            CommitLog log,
            CheckpointPace pace,
            SpaceMonitor space,
            List<Path> damagedSegments,
            NeededSegments checkpointed) {
        this.context = stores.context();
        this.stores = stores;
        this.partitions = context.partitions();
        this.choice = new CheckpointChoice(partitions + 1, checkpointed);
        this.writer = writer;
        this.log = log;
        this.flusher = stores.states().flusher();
        this.pace = pace;
        this.space = space;
        this.damagedSegments = damagedSegments;
        this.checkpointFile = new CheckpointFileWriter(stores, checkpointed, writer, log);
    }

    boolean hasCheckpointFile() {
        return checkpointFile.hasWritten();
    }

    /** When all memtables were last written to the files. */
    long flushedNanos() {
        return flushedNanos;
    }

    /**
     * Runs a checkpoint.
     *
     * @param all whether to write all files, and not only those with the most pending changes
     * @param paced whether to pause between files
     * @return whether all chosen files were written
     */
    boolean run(boolean all, boolean paced) {
        long nextSegment;
        // The disk lists a rebuilt partition as incomplete until a complete checkpoint. Noted first, because this
        // checkpoint may miss later ones.
        Map<Integer, Long> rebuilt = stores.incomplete().rebuilt();
        // Creates the next segment's file here, so that the log's thread need not. The second call does so for the
        // segment after it.
        writer.prepareSegment();
        try {
            // After begin(), the checkpoint file omits the files of dropped partitions, but the drops may not be
            // fsynced until the roll. If a merge wrote the checkpoint file in between, a power failure could undo a
            // drop and still lose its file. The lock prevents that.
            synchronized (checkpointFile) {
                flusher.begin();
                nextSegment = log.roll();
            }
            // Read after the roll, to include all promises in the segments that this checkpoint deletes.
            checkpointFile.notePromisedFences();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
        if (!writer.broken().isEmpty()) {
            return false;
        }
        // A dropped partition may have no pending changes, so a choice by size could pass over it, and leave its file.
        boolean everything = all || flusher.hasDrops();
        Flushed flushed = flushFiles(everything ? allPartitions() : somePartitions(), nextSegment, paced);
        if (everything) {
            flushedNanos = System.nanoTime();
        }
        if (flushed == Flushed.FAILED) {
            return false;
        }
        try {
            NeededSegments needed = choice.needed();
            checkpointFile.write(needed);
            dropSegments(needed.first());
        } catch (IOException failure) {
            fail(context.directory().checkpointFile(), "could not be written", failure);
            return false;
        }
        writer.prepareSegment();
        if (everything && flushed == Flushed.ALL) {
            stores.incomplete().checkpointed(rebuilt);
        }
        return flushed == Flushed.ALL;
    }

    private BitSet allPartitions() {
        BitSet all = new BitSet();
        all.set(0, partitions);
        return all;
    }

    private BitSet somePartitions() {
        long firstKept = CheckpointChoice.firstOfNewest(
                writer.written(), context.settings().keptLogBytes());
        return choice.choose(partitions, flusher::bytes, firstKept);
    }

    /**
     * Writes the checkpoint file in the middle of a checkpoint, without releasing any log segment. Returns whether it
     * could.
     */
    private boolean writeCheckpointFileEarly() {
        try {
            checkpointFile.rewrite();
            return true;
        } catch (IOException failure) {
            fail(context.directory().checkpointFile(), "could not be written", failure);
            return false;
        }
    }

    /**
     * Takes the files of dropped partitions out of the checkpoint file before they are removed, or a start after a
     * crash would report them missing. Returns whether the checkpoint may continue. On a full disk it may even if the
     * checkpoint file can't be written, because the removal frees space.
     */
    private boolean saveRemovedFiles(BitSet chosen) {
        boolean isAnyCheckpointed = chosen.stream()
                .anyMatch(partition ->
                        flusher.removesFile(partition) && context.checkpointed().mayName(partition));
        return !isAnyCheckpointed || writeCheckpointFileEarly() || writer.isFull();
    }

    /**
     * Puts the fence of the partition's last purge into the checkpoint file before the partition's file forgets the
     * purged keys. Otherwise a crash could leave neither the tombstones nor the fence, and the node would accept old
     * values that they had deleted. Returns false if the checkpoint file can't be written.
     */
    private boolean savePurgedFence(int partition) {
        return !flusher.needsCheckpoint(partition) || writeCheckpointFileEarly();
    }

    /**
     * Flushes the chosen partitions, and the hints.
     *
     * @param nextSegment the segment that the log began for this checkpoint
     */
    private Flushed flushFiles(BitSet chosen, long nextSegment, boolean paced) {
        // A hundred partitions may have been dropped together, so write the checkpoint file once for all of them.
        if (!saveRemovedFiles(chosen)) {
            return Flushed.FAILED;
        }
        if (space.isFull()) {
            // Deletions first: they may free the space that the other files need.
            chosen.stream()
                    .filter(flusher::deletesFile)
                    .forEach(partition -> note(partition, nextSegment, flush(partition)));
        }
        Flushed all = Flushed.ALL;
        for (int partition = 0; partition < partitions; partition++) {
            if (chosen.get(partition)) {
                long start = System.nanoTime();
                long bytes = flusher.bytes(partition);
                boolean usesDisk = !flusher.isWritten(partition);
                all = all.and(note(partition, nextSegment, flush(partition)));
                if (all == Flushed.FAILED) {
                    return all;
                }
                if (paced && usesDisk) {
                    pace.rest(start, bytes);
                }
            } else if (flusher.isWritten(partition)) {
                // Not chosen, but nothing is pending either, so this file need not keep old segments alive.
                choice.written(partition, nextSegment);
            }
        }
        Flushed hints = !space.mayFlush(unflushedHintBytes())
                ? Flushed.NO_ROOM
                : flush(
                        context.directory().hintsFile(),
                        stores.hints()::flush,
                        stores.hints()::quarantineAfterFailedChange);
        all = all.and(note(partitions, nextSegment, hints));
        // Some file was not written, and keeps the log's old segments alive. Without room on the disk nothing is
        // repeated, because the second copy in the log would take still more.
        if (all == Flushed.NOT_YET || all == Flushed.UNAVAILABLE) {
            repeatChanges(nextSegment);
        }
        return all;
    }

    private long unflushedHintBytes() {
        return Math.max(
                0,
                stores.unflushedBytes()
                        - IntStream.range(0, partitions)
                                .mapToLong(flusher::bytes)
                                .sum());
    }

    /**
     * Appends the pending changes of unavailable files to the log again, so that its old segments can be deleted. The
     * log may first grow by twice the size of these changes; otherwise it would spend most of its time on them.
     */
    private void repeatChanges(long nextSegment) {
        long waitingBytes = stores.unflushedBytes();
        long keptBytes = context.settings().keptLogBytes() + 2 * waitingBytes;
        long firstKept = Math.min(nextSegment, CheckpointChoice.firstOfNewest(writer.written(), keptBytes));
        choice.needingOlder(partitions, firstKept)
                .filter(partition -> flusher.repeat(partition, changes -> appendIfRoom(partition, changes), log::fsync))
                .forEach(partition -> choice.written(partition, nextSegment));
    }

    private boolean appendIfRoom(int partition, List<Mutation> mutations) {
        boolean hasRoom = writer.isWritable() && log.takesLargeValues() && !log.isQueueFull();
        return hasRoom && log.appendAgain(partition, mutations);
    }

    /** Records that a fully written file needs no segment before {@code nextSegment}. Returns {@code flushed}. */
    private Flushed note(int file, long nextSegment, Flushed flushed) {
        if (flushed == Flushed.ALL) {
            choice.written(file, nextSegment);
        }
        return flushed;
    }

    private Flushed flush(int partition) {
        // The removal of a dropped partition's file goes ahead even without room, because a full disk may be waiting
        // for it.
        if (!flusher.removesFile(partition) && !space.mayFlush(flusher.bytes(partition))) {
            return Flushed.NO_ROOM;
        }
        if (!savePurgedFence(partition)) {
            return Flushed.FAILED;
        }
        Flushed flushed = flush(
                context.partitionFile(partition),
                () -> flusher.flush(partition),
                failure -> stores.partitionFiles().quarantine().replaceAfterFailedChange(partition, failure));
        flusher.setAvailable(partition, flushed != Flushed.UNAVAILABLE);
        return flushed;
    }

    /** The outcome of flushing one file or several, from best to worst. */
    private enum Flushed {
        /** Everything was written and fsynced. */
        ALL,
        /** A drop came too late for this checkpoint, or the checkpoint file lacks the fence of a purge. */
        NOT_YET,
        /** The file can't be used now. */
        UNAVAILABLE,
        /** The {@link dev.gramme.storage.space.DiskBudget} has no room for the changes. */
        NO_ROOM,
        /** The checkpoint can't continue. */
        FAILED;

        /** Returns the worse of the two. */
        Flushed and(Flushed other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    /**
     * Flushes to one file. If the file is damaged, quarantines it and writes to a new one. If it is unavailable, the
     * checkpoint continues with the other files.
     *
     * @param flush returns false if something must wait for the next checkpoint
     */
    private Flushed flush(Path file, BooleanSupplier flush, Consumer<Throwable> quarantine) {
        DamageConfirmation confirmation = new DamageConfirmation();
        // Set once the damaged file was replaced. A failure of its replacement ends the checkpoint.
        boolean isNew = false;
        for (int attempt = 1; ; attempt++) {
            try {
                return flush.getAsBoolean() ? Flushed.ALL : Flushed.NOT_YET;
            } catch (RuntimeException | OutOfMemoryError failure) {
                if (isNew || Disk.isFull(failure) || StoreFailure.of(failure) == StoreFailure.UNWRITABLE) {
                    fail(file, "could not be written", failure);
                    return Flushed.FAILED;
                }
                if (confirmation.isConfirmedBy(failure)) {
                    isNew = quarantine(file, quarantine, failure);
                    if (!isNew) {
                        // The damaged file could not be replaced. Go on with the other files, unless the disk is full
                        // or broken.
                        return writer.isWritable() ? Flushed.UNAVAILABLE : Flushed.FAILED;
                    }
                } else if (attempt >= DamageConfirmation.ATTEMPTS) {
                    context.unavailableFiles().report(file, failure);
                    return Flushed.UNAVAILABLE;
                }
            }
        }
    }

    private boolean quarantine(Path file, Consumer<Throwable> quarantine, Throwable damage) {
        try {
            quarantine.accept(damage);
            return true;
        } catch (RuntimeException failure) {
            fail(file, "is damaged and could not be quarantined", failure);
            return false;
        }
    }

    /** Ends this checkpoint: the disk is full, the file is unavailable, or the disk is broken. */
    private void fail(Path file, String how, Throwable failure) {
        String what = file + " " + how;
        if (Disk.isFull(failure)) {
            if (!writer.isFull()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0}: the disk is full. This node still serves reads, but refuses writes until space is freed.",
                        what);
            }
            writer.setFull();
        } else if (StoreFailure.of(failure) == StoreFailure.UNAVAILABLE || ReadError.in(failure, file) != null) {
            // The file could not be opened or read. No write has failed, so the node goes on, and the next checkpoint
            // tries again.
            context.unavailableFiles().report(file, failure);
        } else {
            // A write or an fsync has failed, so nobody knows what the file holds now. Nothing may rely on it, and the
            // node stops acknowledging writes.
            writer.breakDown(what + ": " + failure);
        }
        log.wake();
    }

    private void dropSegments(long before) throws IOException {
        for (LogRecovery.Segment segment : writer.takeBefore(before)) {
            if (damagedSegments.contains(segment.file()) && Disk.exists(segment.file())) {
                context.directory().quarantine().move(segment.file());
            } else {
                writer.reuse(segment);
            }
        }
    }
}
