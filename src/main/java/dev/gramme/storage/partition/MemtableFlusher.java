package dev.gramme.storage.partition;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import dev.gramme.storage.partition.files.PartitionFiles;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Writes memtables to the partition files, and removes the files of partitions that were dropped, by deleting them or
 * quarantining them.
 *
 * <p>One rule of order matters here. No file may forget a purged key before the
 * {@link dev.gramme.storage.file.CheckpointFile} on the disk has the purged fence. Otherwise a power failure could
 * leave a file without the tombstone and no trace of the purge, because the log may not have been fsynced that far. A
 * fence without its purge does no harm.
 *
 * <p>A drop puts a new top {@link Layer} on the memtable, which hides the file from readers. The layer is
 * <em>ready</em> if the drop was durable before the current checkpoint began. Only then may the file be removed,
 * because a crash undoes a drop that is not durable.
 */
public final class MemtableFlusher {
    private final PartitionFiles files;
    private final PartitionMemtable[] memtables;
    /** By partition, keeps a checkpoint's {@link #flush} and a transfer's {@link #flushEarly} from overlapping. */
    private final Object[] flushLocks;
    /** By partition, the purged fence of what its file holds. */
    private final AtomicLongArray flushedFences;
    /** By partition, the purged fence in the checkpoint file on the disk. */
    private final AtomicLongArray checkpointedFences;

    /** The partitions whose files the last checkpoints could not use. */
    private final Set<Integer> unavailable = ConcurrentHashMap.newKeySet();

    /** @param purgedFences by partition, as the checkpoint file has them; without those that are 0 */
    MemtableFlusher(PartitionFiles files, PartitionMemtable[] memtables, SortedMap<Integer, PurgeFence> purgedFences) {
        this.files = files;
        this.memtables = memtables;
        this.flushLocks = new Object[memtables.length];
        Arrays.setAll(flushLocks, partition -> new Object());
        this.flushedFences = new AtomicLongArray(memtables.length);
        this.checkpointedFences = new AtomicLongArray(memtables.length);
        purgedFences.forEach((partition, fence) -> {
            flushedFences.set(partition, fence.value());
            checkpointedFences.set(partition, fence.value());
        });
        // A dry run with a log that takes nothing, only to load the classes. A file is often unavailable for lack of
        // file descriptors, and then the JVM could not open their jar.
        repeat(0, logEntry -> false, () -> false);
    }

    /**
     * Call this before the log begins the checkpoint's segment. The checkpoint carries out the drops that are durable
     * by now.
     */
    public void begin() {
        for (PartitionMemtable memtable : memtables) {
            memtable.beginCheckpoint();
        }
    }

    /** Whether a memtable can't be emptied until the log has made a drop durable, so that the log must not pause. */
    public boolean awaitsLog() {
        return Arrays.stream(memtables).anyMatch(PartitionMemtable::awaitsLog);
    }

    /** Whether there are drops to carry out. */
    public boolean hasDrops() {
        return Arrays.stream(memtables).anyMatch(memtable -> memtable.top().hidesFile());
    }

    /** The memory that the partition's memtable takes. */
    public long bytes(int partition) {
        return memtables[partition].bytes();
    }

    /** A checkpoint has found whether the partition's file can be used now. */
    public void setAvailable(int partition, boolean isAvailable) {
        if (isAvailable) {
            unavailable.remove(partition);
        } else {
            unavailable.add(partition);
        }
    }

    /** Whether the last checkpoint that wrote the partition could use its file. */
    boolean isAvailable(int partition) {
        return !unavailable.contains(partition);
    }

    /** The size of the pending changes of unavailable files. No checkpoint frees it. */
    public long stuckBytes() {
        return unavailable.isEmpty()
                ? 0
                : unavailable.stream().mapToLong(this::bytes).sum();
    }

    /** Whether the partition's file has everything. */
    public boolean isWritten(int partition) {
        // A concurrent drop may empty the memtable. A power failure could undo that drop, and the file would then lack
        // the discarded changes. So look for a drop after reading the size.
        if (bytes(partition) > 0) {
            return false;
        }
        Layer layer = memtables[partition].top();
        // A purge may have raised the fence, and removed nothing. The log must keep that purge until a flush, because
        // the checkpoint file goes back to the flushed fence while a quarantine may be undone.
        return !layer.hidesFile() && !layer.purgedFence().isNewerThan(PurgeFence.of(flushedFences.get(partition)));
    }

    /** Whether {@link #flush} would delete or quarantine the partition's file. */
    public boolean removesFile(int partition) {
        Layer layer = memtables[partition].top();
        return layer.hidesFile() && layer.isReady();
    }

    /** Whether {@link #flush} would delete the partition's file, and so free space. */
    public boolean deletesFile(int partition) {
        return removesFile(partition) && !memtables[partition].top().quarantinesFile();
    }

    /**
     * Writes the partition's memtable to its file, and fsyncs it.
     *
     * @return false if something must wait for a later checkpoint: for a drop to become durable, or for the
     *     checkpoint file to have the purged fence
     * @throws RuntimeException from MVStore, if the file can't be written. Then the memtable keeps everything
     */
    public boolean flush(int partition) {
        synchronized (flushLocks[partition]) {
            return flushAlone(partition, memtables[partition].top());
        }
    }

    /** As {@link #flush}, between checkpoints. It returns false instead of carrying out a drop. */
    boolean flushEarly(int partition) {
        if (needsCheckpoint(partition)) {
            files.context().checkpointed().write();
        }
        synchronized (flushLocks[partition]) {
            Layer layer = memtables[partition].top();
            return !layer.hidesFile() && flushAlone(partition, layer);
        }
    }

    private boolean flushAlone(int partition, Layer layer) {
        PartitionMemtable memtable = memtables[partition];
        if (layer.hidesFile() && !layer.isReady()) {
            return false;
        }
        RecentStates.Frozen frozen = memtable.freeze(layer);
        try {
            return flush(partition, layer, frozen);
        } catch (CancellationException dropped) {
            return false;
        } finally {
            memtable.thaw(layer);
        }
    }

    private boolean flush(int partition, Layer layer, RecentStates.Frozen frozen) {
        PartitionMemtable memtable = memtables[partition];
        // Read after the freeze, so that it covers all purges among the frozen states.
        PurgeFence purgedFence = layer.purgedFence();
        // A purge has come since the checkpoint file was written. The partition's file must not forget the purged keys
        // yet, so wait until the checkpoint file has the fence.
        if (!layer.hidesFile() && purgedFence.isNewerThan(PurgeFence.of(checkpointedFences.get(partition)))) {
            return false;
        }
        if (layer.quarantinesFile()) {
            quarantine(partition, layer);
        } else if (layer.hidesFile()) {
            files.writer().delete(partition);
        }
        int losses = files.known().losses(partition);
        write(partition, frozen);
        // If another drop has come during the flush, it hides the new file too, and a later checkpoint must remove
        // that.
        if (layer.hidesFile() && !memtable.completeDrop(layer)) {
            return false;
        }
        // Not before the file is fsynced: if a failure closes the file, what was not committed is lost from it.
        memtable.remove(layer, frozen.sequenceNumber());
        if (losses != files.known().losses(partition)) {
            // The file was found damaged during the flush, and may lack states that readers have cached from the
            // memtable since. Make them drop their caches again.
            files.known().changedUnseen(partition);
        }
        flushedFences.set(partition, purgedFence.value());
        return true;
    }

    /**
     * Appends the partition's pending changes to the log again, because its file is unavailable. Waits until that is
     * fsynced.
     *
     * @param append queues a log entry; false if the log has no room
     * @param fsync waits for the queued entries; false if they could not be written
     * @return whether the file needs none of the log's older segments any more
     */
    public boolean repeat(int partition, Predicate<List<Mutation>> append, BooleanSupplier fsync) {
        return RepeatedChanges.write(partition, memtables[partition], append, fsync);
    }

    private void write(int partition, RecentStates.Frozen frozen) {
        if (frozen.needsFlush()) {
            files.writer().flush(partition, frozen::changes);
        }
    }

    /** Writes the hidden layers to the file, so that it has all the dropped data, and moves it to the quarantine. */
    private void quarantine(int partition, Layer layer) {
        PartitionMemtable memtable = memtables[partition];
        for (Layer hidden : memtable.layersBelow(layer)) {
            try {
                write(partition, memtable.freeze(hidden));
            } finally {
                memtable.thaw(hidden);
            }
        }
        files.quarantine().moveOutdated(partition);
    }

    /** The purged fences for the checkpoint file, by partition, without those that are 0. */
    public SortedMap<Integer, PurgeFence> purgedFences() {
        SortedMap<Integer, PurgeFence> fences = new TreeMap<>();
        for (int partition = 0; partition < memtables.length; partition++) {
            Layer layer = memtables[partition].top();
            PurgeFence flushed = PurgeFence.of(flushedFences.get(partition));
            boolean mayBeUndone = layer.hidesFile() && !layer.isReady();
            // A quarantine raises the fence, because the partition has missed a purge. If a crash undid the quarantine
            // but kept that fence, the outdated values would be back, and would pass for current.
            PurgeFence fence = mayBeUndone ? flushed : PurgeFence.max(flushed, layer.purgedFence());
            if (!fence.isNone()) {
                fences.put(partition, fence);
            }
        }
        return fences;
    }

    /** The checkpoint file on the disk has these {@link #purgedFences}. */
    public void checkpointed(SortedMap<Integer, PurgeFence> fences) {
        for (int partition = 0; partition < memtables.length; partition++) {
            checkpointedFences.set(
                    partition, fences.getOrDefault(partition, PurgeFence.NONE).value());
        }
    }

    /**
     * Whether the checkpoint file must be written before {@link #flush}, because it lacks the purged fence of this
     * partition.
     */
    public boolean needsCheckpoint(int partition) {
        Layer layer = memtables[partition].top();
        return !layer.hidesFile() && layer.purgedFence().isNewerThan(PurgeFence.of(checkpointedFences.get(partition)));
    }
}
