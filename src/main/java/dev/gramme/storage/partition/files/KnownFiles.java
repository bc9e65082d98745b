package dev.gramme.storage.partition.files;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.sstable.FileShape;
import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Facts about the partition files that need no open file: which exist, how large they are, which version of each
 * counts, how often each has lost states, and whether their names are durable. Thread-safe.
 *
 * <p>The version that <em>counts</em> is the last that was fsynced, at which the file is opened.
 *
 * <p>A partition's data loop caches its states and its Merkle tree. Two counters tell the loop what other threads have
 * done to the file: {@link #losses} and {@link #revision}. A partition that has lost states is marked incomplete.
 */
public final class KnownFiles {
    private final StorageContext context;
    private final IncompletePartitionsFile incomplete;

    /** By partition, the version of its file that counts. */
    private final ConcurrentSkipListMap<Integer, StateFile.FileVersion> fileVersions;
    /** By partition, the size of its file without the pages that were replaced; 0 if it has none. */
    private final AtomicLongArray bytes;
    /** By partition, the whole size of its file; 0 if the file was never opened. */
    private final AtomicLongArray fileBytes;
    /** By partition, the most that {@link #bytes} was since the file was compacted or first opened. */
    private final AtomicLongArray mostBytes;

    private final AtomicIntegerArray losses;
    private final AtomicIntegerArray revisions;
    /** By partition, how many transfers to other nodes are reading its file. */
    private final AtomicIntegerArray exports;

    private final AtomicReferenceArray<FileShape> shapes;

    /**
     * Whether a power failure could undo the creation of a file. At first true, for the files from before the restart.
     */
    private final AtomicBoolean hasNewNames = new AtomicBoolean(true);

    /** @param fileVersions by partition, the version of its file at the last checkpoint */
    KnownFiles(
            StorageContext context,
            SortedMap<Integer, StateFile.FileVersion> fileVersions,
            IncompletePartitionsFile incomplete)
            throws IOException {
        int partitions = context.partitions();
        this.context = context;
        this.incomplete = incomplete;
        this.losses = new AtomicIntegerArray(partitions);
        this.revisions = new AtomicIntegerArray(partitions);
        this.exports = new AtomicIntegerArray(partitions);
        this.shapes = new AtomicReferenceArray<>(partitions);
        this.fileVersions = new ConcurrentSkipListMap<>(fileVersions.headMap(partitions));
        this.bytes = new AtomicLongArray(partitions);
        this.fileBytes = new AtomicLongArray(partitions);
        this.mostBytes = new AtomicLongArray(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            shapes.set(partition, FileShape.UNKNOWN);
            Path file = context.partitionFile(partition);
            if (fileVersions.containsKey(partition) && !Files.notExists(file)) {
                setBytes(partition, Files.size(file));
            }
        }
    }

    private void setBytes(int partition, long size) {
        // An empty file counts as 1, because 0 means that there is none.
        bytes.set(partition, Math.max(1, size));
    }

    /** Whether the partition has a file, or should have one. */
    public boolean has(int partition) {
        return fileVersions.containsKey(partition);
    }

    /**
     * Estimates how many bytes the partition's states take. While its file was never opened, this is the file's size.
     */
    public long bytes(int partition) {
        return bytes.get(partition);
    }

    /** The version of the file that counts; null if none does. */
    public StateFile.@Nullable FileVersion fileVersion(int partition) {
        return fileVersions.get(partition);
    }

    public SortedMap<Integer, StateFile.FileVersion> fileVersions() {
        return new TreeMap<>(fileVersions);
    }

    /** The size of the partition's file; 0 if it was never opened, so that nobody knows how much of it was replaced. */
    long fileBytes(int partition) {
        return fileBytes.get(partition);
    }

    long mostBytes(int partition) {
        return mostBytes.get(partition);
    }

    /**
     * Whether a third of the partition's states or more were deleted. Later writes are unlikely to reuse so much space,
     * so the file is rewritten sooner. Overwritten states do not count.
     */
    boolean hasShrunk(int partition) {
        return 3 * bytes(partition) < 2 * mostBytes.get(partition);
    }

    /** The figures for planning compactions, as they were when the file was last open. */
    public FileShape shape(int partition) {
        return shapes.get(partition);
    }

    void opened(int partition, PartitionFile file) {
        FileShape shape = file.shape();
        // A flush is in progress, and the unchanged shape shows that this was not its last commit: the manifest does
        // not name the new pieces yet. They would look like garbage and cause a needless rewrite, so keep the earlier
        // figures.
        if (!isSettled(revision(partition)) && shape.equals(shape(partition))) {
            return;
        }
        shapes.set(partition, shape);
        setBytes(partition, shape.neededBytes());
        fileBytes.set(partition, file.bytes());
        mostBytes.accumulateAndGet(partition, bytes(partition), Math::max);
    }

    /** The file was replaced by a rewrite, which was not opened yet. */
    void compacted(int partition, long size, StateFile.FileVersion fileVersion) {
        committed(partition, fileVersion);
        setBytes(partition, size);
        fileBytes.set(partition, 0);
        mostBytes.set(partition, 0);
        shapes.set(partition, FileShape.UNKNOWN);
    }

    void committed(int partition, StateFile.FileVersion fileVersion) {
        fileVersions.put(partition, fileVersion);
    }

    /** A commit to the file has failed. If it was the first, the partition still has no valid file. */
    void notCommitted(int partition) {
        if (!has(partition)) {
            forget(partition);
        }
    }

    /** The file is gone. */
    void forget(int partition) {
        fileVersions.remove(partition);
        shapes.set(partition, FileShape.UNKNOWN);
        bytes.set(partition, 0);
        fileBytes.set(partition, 0);
        mostBytes.set(partition, 0);
    }

    /**
     * How often the partition's states have changed without its loop since the node started, mostly because its file
     * was quarantined, missing or truncated: see {@link #changedUnseen}. Caches and Merkle trees are dropped when the
     * loop sees a new count.
     */
    public int losses(int partition) {
        return losses.get(partition);
    }

    /**
     * Runs {@code hideStates}, after which readers find fewer states. The partition is durably marked incomplete
     * before that, and once more after it. Marking it again voids comparisons with other owners that began in between,
     * because their Merkle tree still had the lost states.
     *
     * @throws StoreBrokenException if the partition can't be marked incomplete
     */
    void recordLoss(int partition, Runnable hideStates) {
        markIncomplete(partition);
        hideStates.run();
        changedUnseen(partition);
        markIncomplete(partition);
    }

    /**
     * Notes that the file's states have changed without the partition's loop knowing, so that the loop drops its cache
     * and its Merkle tree.
     */
    public void changedUnseen(int partition) {
        // In this order: a loop that sees the new revision must also drop its cache.
        losses.incrementAndGet(partition);
        // By 2, because an odd revision means that a change is in progress.
        revisions.addAndGet(partition, 2);
    }

    /**
     * A number that changes whenever the states in the partition's file do, and is odd meanwhile. Merges and rewrites
     * keep it. States that were written to the file leave the memtable only once this number is even again.
     */
    public int revision(int partition) {
        return revisions.get(partition);
    }

    /** Whether no change of the file was in progress at this {@link #revision}. */
    public static boolean isSettled(int revision) {
        return revision % 2 == 0;
    }

    /** Runs a change of the file's states, which receives the revision before it. The caller holds the file's lock. */
    void revise(int partition, IntConsumer change) {
        int before = revisions.getAndIncrement(partition);
        try {
            change.accept(before);
        } finally {
            revisions.incrementAndGet(partition);
        }
    }

    private void markIncomplete(int partition) {
        try {
            incomplete.markDamaged(partition);
        } catch (UncheckedIOException notWritten) {
            throw new StoreBrokenException(
                    "the file " + context.partitionFile(partition) + " is damaged: " + notWritten.getMessage(),
                    notWritten);
        }
    }

    boolean isDamaged(int partition) {
        return incomplete.isDamaged(partition);
    }

    public void exportBegins(int partition) {
        exports.incrementAndGet(partition);
    }

    public void exportEnded(int partition) {
        exports.decrementAndGet(partition);
    }

    /** Whether another node is receiving the file, and would have to start over if it were closed or replaced. */
    boolean isExported(int partition) {
        return exports.get(partition) > 0;
    }

    /** Call this after a file was created or renamed. */
    void nameAdded() {
        hasNewNames.set(true);
    }

    /** Makes the names of new files durable. Until then, the log must keep what they hold. */
    public void fsyncDirectory() throws IOException {
        if (hasNewNames.getAndSet(false)) {
            boolean fsynced = false;
            try {
                context.disk().fsyncDirectory(context.directory().partitionsDirectory());
                fsynced = true;
            } finally {
                if (!fsynced) {
                    hasNewNames.set(true);
                }
            }
        }
    }
}
