package dev.gramme.storage.partition.files;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.sstable.PartitionFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Tracks which partition files an erasure must still rewrite. A file needs no rewrite if it has its {@link CleanMark},
 * or if one has begun since the erasure's checkpoint, for whatever reason. Thread-safe.
 */
public final class ErasingRewrites {
    private final PartitionFiles files;
    private final OpenPartitionFiles open;
    private final Set<Integer> requested = ConcurrentHashMap.newKeySet();

    /** By partition, the {@link #erasure} during which its last complete rewrite began. */
    private final AtomicLongArray rewrittenIn;

    private long erasure;
    private long rewrittenBytes;

    ErasingRewrites(PartitionFiles files, OpenPartitionFiles open) {
        this.files = files;
        this.open = open;
        this.rewrittenIn = new AtomicLongArray(open.partitions());
    }

    /** Call this after a checkpoint of all files. Only rewrites that begin afterwards count. */
    public synchronized void begin() {
        erasure++;
        requested.clear();
    }

    /** The number of the latest erasure since the start. */
    synchronized long erasure() {
        return erasure;
    }

    /**
     * Returns whether the partition's file has none of the garbage that it had at {@link #begin}, and otherwise asks
     * for its rewrite. That lasts only once the directory is fsynced.
     *
     * @throws StoreBrokenException while the file is unavailable
     */
    public boolean erase(int partition) {
        if (rewrittenIn.get(partition) == erasure() || lacksFile(partition) || isClean(partition)) {
            requested.remove(partition);
            return true;
        }
        if (requested.add(partition)) {
            files.changed();
        }
        return false;
    }

    /** Deletes a file whose first commit no checkpoint had named before a crash. */
    private boolean lacksFile(int partition) {
        synchronized (open.lock(partition)) {
            Path path = files.context().partitionFile(partition);
            if (files.known().has(partition) || open.get(partition) != null) {
                return false;
            }
            // In a damaged partition, such a file may have data that is nowhere else.
            if (!Files.notExists(path) && !files.known().isDamaged(partition)) {
                files.writer().deleteFile(path);
            }
            return Files.notExists(path);
        }
    }

    private boolean isClean(int partition) {
        PartitionFile file = files.existing(partition);
        return file != null && file.isClean(files.context().cleanMark());
    }

    boolean isRequested(int partition) {
        return requested.contains(partition) && rewrittenIn.get(partition) != erasure();
    }

    /** @param began the {@link #erasure} before the rewrite took its snapshot */
    synchronized void rewritten(int partition, long began) {
        if (began == erasure && requested.remove(partition)) {
            rewrittenBytes += files.known().bytes(partition);
        }
        rewrittenIn.set(partition, began);
    }

    /** The size of the files that were rewritten only for erasures since the start. */
    public synchronized long rewrittenBytes() {
        return rewrittenBytes;
    }
}
