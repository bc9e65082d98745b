package dev.gramme.storage.partition.files;

import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.sstable.PartitionFile;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The partition files that are open, and a lock for each partition. If the process's limit of open files is too low for
 * all of them, they are closed in turn.
 */
final class OpenPartitionFiles {
    private static final System.Logger LOG = System.getLogger(OpenPartitionFiles.class.getName());

    /** Partition files use at most a quarter of the process's file descriptors. Connections need the rest. */
    private static final int SHARE_OF_LIMIT = 4;

    private final AtomicReferenceArray<@Nullable PartitionFile> files;
    private final Object[] locks;
    private final KnownFiles known;
    private final Runnable onChange;
    private final int maxOpen;
    private final long maxBytes;
    /** The partition whose file was closed last to make room. */
    private final AtomicInteger lastClosed = new AtomicInteger();
    /** By partition, the merges and rewrites in progress, for which its file must stay open. */
    private final AtomicIntegerArray merging;

    /**
     * @param processLimit how many files this process may have open
     * @param onChange called when a file was opened, or has changed
     */
    OpenPartitionFiles(StorageSettings settings, int processLimit, KnownFiles known, Runnable onChange) {
        this.known = known;
        this.onChange = onChange;
        int partitions = settings.partitions();
        this.maxBytes = settings.memory().maxBytesWrittenWhileOpen(partitions);
        this.files = new AtomicReferenceArray<>(partitions);
        this.merging = new AtomicIntegerArray(partitions);
        this.locks = new Object[partitions];
        Arrays.setAll(locks, partition -> new Object());
        this.maxOpen = Math.max(1, processLimit / SHARE_OF_LIMIT);
        if (maxOpen < partitions) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "This process may have {0} files open, so only {1} of {2} partition files are open at once, and"
                            + " requests for the others wait until one is opened. Raise the limit of open files"
                            + " (ulimit -n, or LimitNOFILE= of the service) to {3}.",
                    processLimit,
                    maxOpen,
                    partitions,
                    partitions * SHARE_OF_LIMIT);
        }
    }

    /** The lock that a thread holds to open, change or close the partition's file. */
    Object lock(int partition) {
        return locks[partition];
    }

    int maxOpen() {
        return maxOpen;
    }

    int partitions() {
        return locks.length;
    }

    /** The partition's file if it is open. */
    @Nullable
    PartitionFile get(int partition) {
        return files.get(partition);
    }

    /** The partition's file was opened, or has changed. The caller holds the partition's lock. */
    void opened(int partition, PartitionFile file) {
        files.set(partition, file);
        known.opened(partition, file);
        onChange.run();
    }

    /** Closes the partition's file if it is open, discarding uncommitted changes. */
    void close(int partition) {
        synchronized (locks[partition]) {
            PartitionFile file = files.getAndSet(partition, null);
            if (file != null) {
                file.abandon();
            }
        }
    }

    /** Closes {@code file} if it is still the partition's, discarding uncommitted changes. */
    void close(int partition, PartitionFile file) {
        synchronized (locks[partition]) {
            if (files.compareAndSet(partition, file, null)) {
                file.abandon();
            }
        }
    }

    /** Keeps the partition's file open, even if that exceeds the limit, until {@link #endMerge}. */
    void beginMerge(int partition) {
        merging.incrementAndGet(partition);
    }

    boolean isMerging(int partition) {
        return merging.get(partition) > 0;
    }

    /**
     * Closes the file if much was written to it, because MVStore remembers the offset of each written page. It stays
     * open if another node is receiving it, which would have to start over, or if another program has deleted it,
     * because only the open descriptor can restore it.
     */
    void endMerge(int partition) {
        if (merging.decrementAndGet(partition) > 0) {
            return;
        }
        PartitionFile file = files.get(partition);
        if (file != null
                && file.writtenBytes() > maxBytes
                && !known.isExported(partition)
                && !file.held().hasLostName()) {
            close(partition, file);
        }
        closeSurplus(partition);
    }

    /**
     * Closes files in turn while too many are open. Readers whose file is closed open it again. The caller must hold no
     * partition's lock.
     *
     * @param partition whose file stays open
     */
    void closeSurplus(int partition) {
        int surplus = count() - maxOpen;
        for (int looked = 0; surplus > 0 && looked < files.length(); looked++) {
            int other = lastClosed.updateAndGet(last -> (last + 1) % files.length());
            PartitionFile file = other == partition || isMerging(other) ? null : files.get(other);
            if (file != null) {
                close(other, file);
                surplus--;
            }
        }
    }

    int count() {
        int count = 0;
        for (int i = 0; i < files.length(); i++) {
            count += files.get(i) == null ? 0 : 1;
        }
        return count;
    }

    void closeAll() {
        for (int i = 0; i < files.length(); i++) {
            close(i);
        }
    }
}
