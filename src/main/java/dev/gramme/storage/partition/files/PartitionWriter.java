package dev.gramme.storage.partition.files;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.sstable.Changes;
import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Changes the partition files, and deletes them. Each change is committed and fsynced as a whole, or the file is closed
 * without it.
 *
 * <p>The checkpoint file names the version of each file that a start after a crash opens, and the commit log has what
 * came later.
 */
public final class PartitionWriter {
    private static final int CHECKPOINT_FILE_ATTEMPTS = 20;
    private static final long RETRY_PAUSE_NANOS = 100_000_000;

    private final PartitionFiles files;
    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private volatile Consumer<String> onFailedWrite = what -> {};

    PartitionWriter(PartitionFiles files, StorageContext context, OpenPartitionFiles open, KnownFiles known) {
        this.context = context;
        this.files = files;
        this.open = open;
        this.known = known;
    }

    /**
     * Passes a sentence to {@code listener}, from now on, when the disk fails to write or fsync a file. Then nobody
     * knows what the file holds, and the next fsync may succeed all the same.
     */
    public void onFailedWrite(Consumer<String> listener) {
        onFailedWrite = listener;
    }

    /**
     * Writes the changes as a new SSTable to the partition's file, and fsyncs it.
     *
     * @param changes receives the file's {@linkplain KnownFiles#revision revision}
     * @throws RuntimeException from MVStore, if that fails. Then none of the changes counts as stored, and the next
     *     call opens the file again
     */
    public void flush(int partition, IntFunction<Changes> changes) {
        synchronized (open.lock(partition)) {
            // On a full disk, a dropped partition's file is deleted while the checkpoint file still names it. After a
            // crash, a new file would then pass for a damaged old one.
            if (!known.has(partition) && context.checkpointed().mayName(partition)) {
                context.checkpointed().write();
            }
            PartitionFile file = files.openNow(partition);
            closeOnFailure(partition, () -> known.revise(partition, revision -> file.flush(changes.apply(revision))));
        }
        // Closing other files takes their locks, which could deadlock if the caller holds this one.
        if (!Thread.holdsLock(open.lock(partition))) {
            open.closeSurplus(partition);
        }
    }

    /** Runs one commit of a flush or a merge, if {@code file} is still the partition's. */
    void commit(int partition, PartitionFile file, Runnable commit) {
        synchronized (open.lock(partition)) {
            if (open.get(partition) != file) {
                throw file.closed();
            }
            closeOnFailure(partition, () -> {
                file.protectCheckpointedVersion(context.checkpointed(), partition);
                commit.run();
                known.committed(partition, file.fileVersion());
                open.opened(partition, file);
                context.unavailableFiles().used(context.partitionFile(partition));
            });
        }
    }

    private void closeOnFailure(int partition, Runnable change) {
        boolean stored = false;
        try {
            change.run();
            stored = true;
        } catch (RuntimeException failure) {
            // The listener makes the node refuse all further writes. A full disk is no reason for that: it has lost
            // nothing, and the change is repeated when there is room.
            if (StoreFailure.of(failure) == StoreFailure.UNWRITABLE && !Disk.isFull(failure)) {
                onFailedWrite.accept(context.partitionFile(partition) + " could not be written: " + failure);
            }
            throw failure;
        } finally {
            // Also when memory runs out: changes that were not committed must neither be read nor committed later.
            if (!stored) {
                open.close(partition);
                known.notCommitted(partition);
                context.cleanMark().renew();
            }
        }
    }

    /**
     * Replaces the partition's file by one received from another node, whose states the log does not have. The caller
     * holds the partition's lock, so readers see these states only when the checkpoint file names the new file.
     */
    public void install(int partition, Path file, StateFile.FileVersion fileVersion) throws IOException {
        replace(partition, file, fileVersion);
        try {
            writeCheckpointFile();
        } catch (RuntimeException failure) {
            // The received file is in place, but the checkpoint file does not name it. Readers will see states that a
            // crash could take away, so the node must acknowledge nothing more.
            onFailedWrite.accept(context.partitionFile(partition) + " could not be made durable: " + failure);
            throw failure;
        } finally {
            known.changedUnseen(partition);
        }
    }

    /** Retries for about two seconds after a lack of space or of file descriptors, which may pass. */
    private void writeCheckpointFile() {
        for (int attempt = 1; ; attempt++) {
            try {
                context.checkpointed().write();
                return;
            } catch (RuntimeException failure) {
                boolean mayPass = Disk.isFull(failure) || StoreFailure.of(failure) == StoreFailure.UNAVAILABLE;
                if (!mayPass || attempt == CHECKPOINT_FILE_ATTEMPTS) {
                    throw failure;
                }
                LockSupport.parkNanos(RETRY_PAUSE_NANOS);
            }
        }
    }

    /** Gives a finished rewrite the name of the partition's file. The caller holds the partition's lock. */
    void replace(int partition, Path newPath, StateFile.FileVersion copied) throws IOException {
        long size = Files.size(newPath);
        // The rename may take long, and readers of a closed file would wait for the lock. So the old file is closed
        // last.
        context.disk().replace(newPath, context.partitionFile(partition));
        known.nameAdded();
        known.compacted(partition, size, copied);
        open.close(partition);
    }

    /** Fsyncs what is in the partition's file already. A failure is only reported, because the file can be read. */
    void fsync(int partition, PartitionFile file) {
        try {
            file.fsync();
        } catch (RuntimeException failure) {
            onFailedWrite.accept(context.partitionFile(partition) + " could not be fsynced: " + failure);
        }
    }

    /**
     * Deletes the partition's file. Durable when this returns.
     *
     * @throws UncheckedIOException if it can't be deleted
     */
    public void delete(int partition) {
        Path path = context.partitionFile(partition);
        synchronized (open.lock(partition)) {
            open.close(partition);
            context.unavailableFiles().forget(path);
            known.forget(partition);
            deleteFile(path);
        }
    }

    /** Deletes a file that is not open and has no valid version. */
    void deleteFile(Path file) {
        try {
            context.disk().delete(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(file + " could not be deleted", failure);
        }
    }
}
