package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.record.MarkedVersions;
import dev.gramme.storage.record.MemtableEntry;
import dev.gramme.storage.record.UnavailableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Changes the partitions' files, and deletes them. Each change is committed and forced as a whole, or the file is
 * closed without it.
 */
public final class PartitionWriter {
    private final PartitionFiles files;
    private final DataDirectory directory;
    private final Disk disk;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final UnavailableFiles unavailableFiles;
    private final MarkedVersions marked;
    private volatile Consumer<String> onFailedWrite = what -> {};

    /**
     * @param files opens them
     * @param marked protects the versions to which a crash goes back
     */
    PartitionWriter(
            PartitionFiles files,
            DataDirectory directory,
            Disk disk,
            OpenPartitionFiles open,
            KnownFiles known,
            UnavailableFiles unavailableFiles,
            MarkedVersions marked) {
        this.files = files;
        this.directory = directory;
        this.disk = disk;
        this.open = open;
        this.known = known;
        this.unavailableFiles = unavailableFiles;
        this.marked = marked;
    }

    /**
     * Passes a sentence to {@code listener}, from now on, when the disk fails to write or force a file. Then nobody
     * knows what the file holds, and the next force may succeed all the same.
     */
    public void onFailedWrite(Consumer<String> listener) {
        onFailedWrite = listener;
    }

    /**
     * Writes these states to the partition's file, and forces them.
     *
     * @throws RuntimeException from MVStore, if that fails. Then none of them counts as stored, and the next call opens
     *     the file again
     */
    void write(int partition, Map<Key, MemtableEntry> states) {
        open.closeIfLarge(partition, change(partition, file -> states.forEach(file::put)));
        open.closeSurplus(partition);
    }

    /** Adds about {@code bytes} of records to the index in the partition's file. Returns whether others are left. */
    public boolean extendIndex(int partition, int bytes) {
        boolean isWhole;
        synchronized (open.lock(partition)) {
            isWhole = !known.has(partition)
                    || files.openNow(partition).index().isWhole()
                    || change(partition, file -> file.index().extend(bytes))
                            .index()
                            .isWhole();
        }
        open.closeSurplus(partition);
        return !isWhole;
    }

    /** Forgets the index in the partition's file, which does not match the records, so that it is built again. */
    public void discardIndex(int partition) {
        change(partition, file -> file.index().clear());
    }

    private PartitionFile change(int partition, Consumer<PartitionFile> change) {
        synchronized (open.lock(partition)) {
            PartitionFile file = files.openNow(partition);
            boolean stored = false;
            try {
                change.accept(file);
                known.committed(partition, file.commit(partition, marked));
                open.opened(partition, file);
                unavailableFiles.used(directory.partitionFile(partition));
                stored = true;
                return file;
            } catch (RuntimeException failure) {
                if (StoreFailure.of(failure) == StoreFailure.UNWRITABLE && !Disk.isFull(failure)) {
                    onFailedWrite.accept(directory.partitionFile(partition) + " could not be written: " + failure);
                }
                throw failure;
            } finally {
                // Also when memory runs out: changes that were not committed must neither be read nor committed later.
                if (!stored) {
                    open.close(partition);
                    known.notCommitted(partition);
                }
            }
        }
    }

    /** Forces what is in the partition's file already. A failure is only reported, because the file can be read. */
    void force(int partition, PartitionFile file) {
        try {
            file.force();
        } catch (RuntimeException failure) {
            onFailedWrite.accept(directory.partitionFile(partition) + " could not be forced: " + failure);
        }
    }

    /**
     * Deletes the partition's file. Durable when this returns.
     *
     * @throws UncheckedIOException if it can't be deleted
     */
    void delete(int partition) {
        Path path = directory.partitionFile(partition);
        synchronized (open.lock(partition)) {
            open.close(partition);
            unavailableFiles.forget(path);
            known.forget(partition);
            deleteFile(path);
        }
    }

    /** Deletes a file that is not open, and of which nothing counts. */
    void deleteFile(Path file) {
        try {
            disk.delete(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(file + " could not be deleted", failure);
        }
    }
}
