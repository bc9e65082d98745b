package dev.gramme.storage.partition;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.StorageSettings;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.record.MarkedVersions;
import dev.gramme.storage.record.RecordFile;
import dev.gramme.storage.record.UnavailableFiles;
import dev.gramme.storage.record.WriteBuffers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the partitions' files. Opens each when it is first needed, at the version that counts, and has a damaged one
 * replaced.
 */
public final class PartitionFiles {
    private final DataDirectory directory;
    private final boolean hasOtherOwners;
    private final Disk disk;
    private final WriteBuffers buffers;
    private final Consumer<String> onDamage;
    private final UnavailableFiles unavailableFiles;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final PartitionLosses losses;
    private final NewNames newNames;
    private final PartitionCompaction compaction;
    private final PartitionQuarantine quarantine;
    private final PartitionWriter writer;
    private volatile IntPredicate hasPurged = partition -> false;
    private volatile IntConsumer onMissingIndex = partition -> {};

    /**
     * @param extents by partition, the version of its file that counts, as the last checkpoint left it. The log has all
     *     of what is in any other file
     * @param marked protects the versions to which a crash goes back
     * @param onDamage receives a sentence about each damaged file, after it was quarantined
     */
    public PartitionFiles(
            DataDirectory directory,
            Disk disk,
            StorageSettings settings,
            WriteBuffers buffers,
            SortedMap<Integer, RecordFile.Extent> extents,
            IncompletePartitionsFile incomplete,
            UnavailableFiles unavailableFiles,
            MarkedVersions marked,
            Consumer<String> onDamage)
            throws IOException {
        this.directory = directory;
        this.hasOtherOwners = settings.replicas() > 1;
        this.disk = disk;
        this.buffers = buffers;
        this.onDamage = onDamage;
        this.unavailableFiles = unavailableFiles;
        this.known = new KnownFiles(directory, settings.partitions(), extents);
        this.losses = new PartitionLosses(directory, settings.partitions(), incomplete);
        this.open = new OpenPartitionFiles(
                settings, disk.maxOpenFiles(), known, partition -> onMissingIndex.accept(partition));
        this.newNames = new NewNames(disk, directory.partitionsDirectory());
        this.compaction = new PartitionCompaction(directory, disk, open, known, settings.minFreeBytes(), newNames);
        RecordSalvage salvage = new RecordSalvage(disk, settings, buffers, RecordSalvage.MAX_NANOS);
        this.quarantine = new PartitionQuarantine(
                directory, disk, open, known, losses, newNames, salvage, unavailableFiles, onDamage);
        this.writer = new PartitionWriter(this, directory, disk, open, known, unavailableFiles, marked);
    }

    /** Changes the files. */
    public PartitionWriter writer() {
        return writer;
    }

    /** Takes files that are damaged or outdated out of use. */
    public PartitionQuarantine quarantine() {
        return quarantine;
    }

    /** Frees what was replaced in the files. */
    public PartitionCompaction compaction() {
        return compaction;
    }

    /** Sets how to tell whether tombstones of a partition were ever purged. */
    void hasPurged(IntPredicate purged) {
        hasPurged = purged;
    }

    /** Passes each partition whose file needs {@link PartitionWriter#extendIndex} to {@code listener}, from now on. */
    public void onMissingIndex(IntConsumer listener) {
        onMissingIndex = listener;
    }

    /**
     * Runs a query on the partition's file. If the query fails, opens the file again and repeats it.
     *
     * @return null if there is no file
     * @throws StoreBrokenException once if the file is damaged: the next query finds a new one, with what was whole. If
     *     the file is unavailable, each time until it can be used
     */
    public <T> @Nullable T query(int partition, Function<PartitionFile, @Nullable T> query) {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            PartitionFile file = existing(partition);
            if (file == null) {
                return null;
            }
            try {
                T answer = file.reading(query);
                if (unavailableFiles.areAny()) {
                    unavailableFiles.used(directory.partitionFile(partition));
                }
                return answer;
            } catch (StoreBrokenException broken) {
                if (confirmation.isConfirmedBy(broken) && quarantine.replaceDamaged(partition, file, broken)) {
                    throw broken;
                }
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw unavailableFiles.report(directory.partitionFile(partition), broken);
                }
                open.close(partition, file);
            }
        }
    }

    /** The partition's file, opened; null if it has none. */
    private @Nullable PartitionFile existing(int partition) {
        PartitionFile file = open.get(partition);
        // Without the lock: a checkpoint holds it while it writes the first file, and the memtable still has all of
        // that.
        if (file != null || !has(partition)) {
            return file;
        }
        synchronized (open.lock(partition)) {
            file = has(partition) ? openNow(partition) : null;
        }
        if (!Thread.holdsLock(open.lock(partition))) {
            open.closeSurplus(partition);
        }
        return file;
    }

    /**
     * The partition's file, opened, and created if it has none. The caller holds the partition's lock.
     *
     * @throws StoreBrokenException as {@link #query}
     */
    PartitionFile openNow(int partition) {
        PartitionFile file = open.get(partition);
        if (file != null) {
            return file;
        }
        Path path = directory.partitionFile(partition);
        reportMissing(partition);
        RecordFile.Extent least = known.extent(partition);
        if (least == null) {
            // There may be a file of which nothing counts. The log has all of it, and it may never have been forced.
            writer.deleteFile(path);
        }
        try {
            file = tryOpen(partition, path, least);
        } finally {
            if (least == null) {
                newNames.added();
            }
        }
        if (least != null && !file.extentWhenOpened().equals(least)) {
            useOtherVersion(partition, file, least);
        }
        open.opened(partition, file);
        return file;
    }

    /** The caller holds the partition's lock. */
    private PartitionFile tryOpen(int partition, Path path, RecordFile.@Nullable Extent version) {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            try {
                String name = disk.storeName(path);
                return version == null
                        ? PartitionFile.open(path, name, open.partitions(), buffers)
                        : PartitionFile.open(path, name, version, open.partitions(), buffers);
            } catch (StoreBrokenException broken) {
                if (confirmation.isConfirmedBy(broken)) {
                    quarantine.replaceDamaged(partition, null, broken);
                    throw broken;
                }
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw unavailableFiles.report(path, broken);
                }
            }
        }
    }

    /** Goes on with the version that the file has in place of {@code least}: a copy's, or an older one. */
    private void useOtherVersion(int partition, PartitionFile file, RecordFile.Extent least) {
        Path path = directory.partitionFile(partition);
        RecordFile.Extent found = file.extentWhenOpened();
        if (found.isShorterThan(least)) {
            lostEnd(partition, path, file, least);
        }
        writer.force(partition, file);
        known.committed(partition, found);
    }

    /**
     * The file is at an older state. The rest of it is used, unless that may have values whose tombstones were purged
     * since: other owners would take these back. If there are none, the rest is all that is left.
     */
    private void lostEnd(int partition, Path path, PartitionFile file, RecordFile.Extent least) {
        String what = "the file " + path + " has lost its end: it has " + file.extentWhenOpened()
                + ", and should have at least " + least;
        if (hasOtherOwners && hasPurged.test(partition)) {
            file.abandon();
            StoreBrokenException broken = new StoreBrokenException(what);
            quarantine.replaceDamaged(partition, null, broken);
            throw broken;
        }
        try {
            losses.recordLoss(partition, () -> known.committed(partition, file.extentWhenOpened()));
        } catch (StoreBrokenException notMarked) {
            file.abandon();
            throw notMarked;
        }
        onDamage.accept(what + "; the rest of it is used");
    }

    /** Reports the partition's file as damaged if it should exist and does not. */
    void reportMissing(int partition) {
        Path path = directory.partitionFile(partition);
        if (known.extent(partition) != null && Files.notExists(path)) {
            losses.recordLoss(partition, () -> known.forget(partition));
            onDamage.accept("the file " + path + " is missing");
        }
    }

    /** Runs {@code action} while nothing else changes the partition's file. */
    public <T> @Nullable T exclusively(int partition, Supplier<@Nullable T> action) {
        synchronized (open.lock(partition)) {
            return action.get();
        }
    }

    /** Whether the partition has a file, or should have one. */
    public boolean has(int partition) {
        return known.has(partition);
    }

    /** The partitions that have a file. */
    public List<Integer> withFiles() {
        return IntStream.range(0, open.partitions()).filter(this::has).boxed().toList();
    }

    /** Estimates how many bytes the partition's records take. From any thread. */
    long bytes(int partition) {
        return known.bytes(partition);
    }

    /**
     * How often the partition has lost records in this run: its file was quarantined, missing, or shorter than it was.
     */
    int losses(int partition) {
        return losses.count(partition);
    }

    /** How far the partition's file must go at least; null if that is not known. */
    public RecordFile.@Nullable Extent extent(int partition) {
        return known.extent(partition);
    }

    public SortedMap<Integer, RecordFile.Extent> extents() {
        return known.extents();
    }

    public int openCount() {
        return open.count();
    }

    /** Makes the names of new files durable. Before that, the log must keep what they hold. */
    public void forceNames() throws IOException {
        newNames.force();
    }

    /** Closes all files, without what was not committed. */
    public void close() {
        open.closeAll();
    }
}
