package dev.gramme.storage.partition.files;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.Quarantine;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.RewriteRoom;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves damaged or outdated partition files to the quarantine, where an operator can inspect them. A damaged file is
 * replaced by a new file with its intact states. Before readers can notice the loss, the partition is marked
 * incomplete, so that it is rebuilt from the other owners.
 *
 * <p>A small file is replaced by the thread that finds the damage. A large one is salvaged in the background, without
 * the partition's lock, and is unavailable meanwhile.
 */
public final class PartitionQuarantine {
    private static final System.Logger LOG = System.getLogger(PartitionQuarantine.class.getName());

    /** The largest file for whose salvage a data loop or a checkpoint may wait. */
    private static final int SMALL_BYTES = 16 << 20;

    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final SalvageQueue salvages;
    private final RewriteRoom salvageRoom = new RewriteRoom();
    private final Consumer<String> onDamage;
    private volatile boolean isStarted;
    /** By partition, the damage that the replay of the log has found in its large file. */
    private final Map<Integer, StoreBrokenException> deferred = new ConcurrentHashMap<>();

    /** @param onDamage receives a sentence about each damaged file, after it was quarantined */
    PartitionQuarantine(StorageContext context, OpenPartitionFiles open, KnownFiles known, Consumer<String> onDamage) {
        this.context = context;
        this.open = open;
        this.known = known;
        this.salvages =
                new SalvageQueue(known, "gramme-salvage-" + context.settings().node());
        this.onDamage = onDamage;
    }

    /** Begins the salvages that have waited for the end of the log's replay. */
    public void start() {
        isStarted = true;
        deferred.forEach((partition, broken) -> {
            try {
                replaceDamaged(partition, broken);
            } catch (StoreBrokenException alreadyReported) {
                // The file stays, and its damage is found again.
            }
        });
        deferred.clear();
    }

    /**
     * Whether the file is damaged, but stays readable until {@link #start}, because the replay of the log applies
     * deltas to its states.
     */
    public boolean isDeferred(int partition) {
        return deferred.containsKey(partition);
    }

    /** Cancels the salvages in the background. Their files stay as they are. */
    public void stop() {
        salvages.stop();
    }

    /** Whether the partition's file is being salvaged in the background. Nothing may open it meanwhile. */
    public boolean isSalvaging(int partition) {
        return salvages.contains(partition);
    }

    /** The bytes that the salvage in the background has yet to write. */
    public long salvageLeftBytes() {
        return salvageRoom.measure().leftBytes();
    }

    /** Reports the file as unavailable because of its salvage, and returns the exception for those who need it. */
    StoreBrokenException reportSalvage(int partition) {
        Path path = context.partitionFile(partition);
        return context.unavailableFiles().report(path, new FileSystemException(null, null, StoreFailure.SALVAGING));
    }

    /** Replaces the partition's file, in which a checkpoint or a merge has read wrong bytes. */
    public void replaceAfterFailedChange(int partition, Throwable failure) {
        String what = "the file " + context.partitionFile(partition) + " can't be changed: " + failure;
        replaceDamaged(partition, new StoreBrokenException(what, failure));
    }

    /** Replaces the partition's file, in which the caller has found damage. */
    public void replaceDamaged(int partition, StoreBrokenException broken) {
        synchronized (open.lock(partition)) {
            replaceDamaged(partition, open.get(partition), broken);
        }
    }

    /**
     * Replaces the partition's damaged file.
     *
     * @param file as it was open; null if it could not be opened
     * @return false if {@code file} was not the partition's any more: then another thread had closed it, which explains
     *     the failure
     * @throws StoreBrokenException if the intact states can't be copied now, or the file can't be moved. Then it stays
     */
    boolean replaceDamaged(int partition, @Nullable PartitionFile file, StoreBrokenException broken) {
        synchronized (open.lock(partition)) {
            if (open.get(partition) != file) {
                return false;
            }
            if (!isStarted && file != null && takesLong(partition)) {
                // The replay of the log has found damage in a large file. A salvage in the background would make the
                // file unavailable, but the deltas in the log still need the states in it. So the salvage waits for
                // start(). A file that could not even be opened has no states to offer, and is salvaged at once.
                known.recordLoss(partition, () -> deferred.putIfAbsent(partition, broken));
            } else {
                replace(partition, String.valueOf(broken.getMessage()), /* skipsUnreadable= */ false);
                deferred.remove(partition);
            }
            return true;
        }
    }

    /** See {@link dev.gramme.protocol.replica.UnreadableFiles#setAside}. */
    boolean replaceUnreadable(int partition) {
        Path path = context.partitionFile(partition);
        // If this file can't be read either, the whole disk is out. That may pass, and is no reason to give data up.
        String otherFile = context.disk().storeName(context.directory().identityFile());
        synchronized (open.lock(partition)) {
            if (!known.has(partition) || !context.unavailableFiles().hasBadSector(path, otherFile)) {
                return false;
            }
            replace(
                    partition,
                    "the file " + path + " has a bad sector, and the other owners have readable copies",
                    /* skipsUnreadable= */ true);
            return true;
        }
    }

    private void close(int partition) {
        open.close(partition);
        context.unavailableFiles().forget(context.partitionFile(partition));
    }

    /** The caller holds the partition's lock. */
    private void replace(int partition, String what, boolean skipsUnreadable) {
        if (isSalvaging(partition)) {
            return;
        }
        StateFile.FileVersion validVersion = known.fileVersion(partition);
        known.recordLoss(partition, () -> open.close(partition));
        Path path = context.partitionFile(partition);
        // The damaged file keeps its name during the salvage, and checkpoints note it as before. So a start after a
        // crash finds the damage again, and starts over.
        if (validVersion != null && isStarted && takesLong(partition)) {
            // The file may be listed with a bad sector, although the other owners have already vouched for their
            // copies. That entry would stay in place of the salvage's report, so forget it.
            context.unavailableFiles().forget(path);
            reportSalvage(partition);
            salvages.add(
                    partition,
                    validVersion,
                    isWanted -> salvageLarge(partition, what, validVersion, skipsUnreadable, isWanted));
            return;
        }
        Path newPath = StoreRewrite.of(path.resolveSibling(path.getFileName() + ".whole"));
        StateFile.FileVersion whole = validVersion == null
                ? null
                : new StateSalvage(context, () -> true)
                        .newFile(partition, path, known.bytes(partition), validVersion, newPath, skipsUnreadable);
        install(partition, what, newPath, whole);
    }

    /**
     * Whether the salvage belongs in the background. That of a large file does, unless there is no room for the new
     * file: it then fails at once, and the caller must learn that.
     */
    private boolean takesLong(int partition) {
        return Math.max(known.bytes(partition), known.fileBytes(partition)) > SMALL_BYTES
                && StateSalvage.hasRoom(context, context.partitionFile(partition), known.bytes(partition));
    }

    private void salvageLarge(
            int partition,
            String what,
            StateFile.FileVersion validVersion,
            boolean skipsUnreadable,
            BooleanSupplier isWanted) {
        Path path = context.partitionFile(partition);
        // Another name than that of a small salvage, which may begin while a cancelled one is still cleaning up.
        Path newPath = StoreRewrite.of(path.resolveSibling(path.getFileName() + ".salvaged"));
        salvageRoom.reserve(newPath, known.bytes(partition));
        try {
            StateFile.FileVersion whole = new StateSalvage(context, isWanted)
                    .newFile(partition, path, known.bytes(partition), validVersion, newPath, skipsUnreadable);
            salvageRoom.release();
            synchronized (open.lock(partition)) {
                if (isWanted.getAsBoolean()) {
                    known.recordLoss(partition, () -> install(partition, what, newPath, whole));
                }
            }
        } finally {
            salvageRoom.release();
            StateSalvage.delete(context, newPath);
        }
    }

    /**
     * Moves the damaged file to the quarantine. The caller holds the partition's lock.
     *
     * @param whole the version of the new file with the intact states; null to leave the partition without a file
     */
    private void install(int partition, String what, Path newPath, StateFile.@Nullable FileVersion whole) {
        Path path = context.partitionFile(partition);
        try {
            Quarantine quarantine = context.directory().quarantine();
            // With a new file, a hard link is preferred to a move, so that the partition has a file at every moment.
            Path kept = whole == null ? quarantine.move(path) : quarantine.link(path);
            context.unavailableFiles().forget(path);
            onDamage.accept(what + " (the file is kept as " + kept + ")");
            if (whole != null) {
                long size = Files.size(newPath);
                context.disk().replace(newPath, path);
                known.nameAdded();
                known.compacted(partition, size, whole);
                return;
            }
        } catch (IOException failure) {
            if (whole != null) {
                StateSalvage.delete(context, newPath);
            }
            // The file could not be moved or replaced. It must stay known, because an unknown file may be deleted as
            // the remains of a crash.
            throw context.unavailableFiles().report(path, failure);
        }
        known.forget(partition);
    }

    /**
     * Moves an intact file to the quarantine, because its data is outdated: it could bring back values whose tombstones
     * were purged.
     *
     * @throws UncheckedIOException if it can't be moved
     */
    public void moveOutdated(int partition) {
        Path path = context.partitionFile(partition);
        synchronized (open.lock(partition)) {
            close(partition);
            try {
                if (Disk.exists(path)) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Partition {0} is outdated; its file is kept as {1}",
                            partition,
                            context.directory().quarantine().move(path));
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(path + " could not be quarantined", failure);
            }
            known.forget(partition);
        }
    }
}
