package dev.gramme.storage.partition;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.StorageContext;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.Quarantine;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StoreCopy;
import dev.gramme.storage.run.RunFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves damaged or outdated partition files to the quarantine, where an operator can inspect them. A damaged file is
 * replaced by a copy of its intact states. Before readers can notice the loss, the partition is marked incomplete, so
 * that it is rebuilt from the other owners.
 */
public final class PartitionQuarantine {
    private static final System.Logger LOG = System.getLogger(PartitionQuarantine.class.getName());

    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final StateSalvage salvage;
    private final Consumer<String> onDamage;

    /** @param onDamage receives a sentence about each damaged file, after it was quarantined */
    PartitionQuarantine(StorageContext context, OpenPartitionFiles open, KnownFiles known, Consumer<String> onDamage) {
        this.context = context;
        this.open = open;
        this.known = known;
        this.salvage = new StateSalvage(context, StateSalvage.MAX_NANOS);
        this.onDamage = onDamage;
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
    boolean replaceDamaged(int partition, @Nullable RunFile file, StoreBrokenException broken) {
        synchronized (open.lock(partition)) {
            if (open.get(partition) != file) {
                return false;
            }
            replace(partition, String.valueOf(broken.getMessage()), /* skipsUnreadable= */ false);
            return true;
        }
    }

    /** See {@link dev.gramme.protocol.replica.UnreadableFiles#setAside}. */
    boolean replaceUnreadable(int partition) {
        Path path = context.partitionFile(partition);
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
        StateFile.FileVersion validVersion = known.fileVersion(partition);
        known.recordLoss(partition, () -> open.close(partition));
        Path path = context.partitionFile(partition);
        Path copy = StoreCopy.of(path.resolveSibling(path.getFileName() + ".whole"));
        // The version of the copy with the intact states. If it stays null, the partition is left without a file.
        StateFile.FileVersion whole = null;
        if (validVersion != null) {
            // The damaged file keeps its name meanwhile, and checkpoints note it as before. So a start after a crash
            // finds the damage again, and starts over.
            whole = salvage.newFile(partition, path, known.bytes(partition), validVersion, copy, skipsUnreadable);
        }
        try {
            Quarantine quarantine = context.directory().quarantine();
            // With a copy, a hard link is preferred to a move, so that the partition has a file at every moment.
            Path kept = whole == null ? quarantine.move(path) : quarantine.link(path);
            context.unavailableFiles().forget(path);
            onDamage.accept(what + " (the file is kept as " + kept + ")");
            if (whole != null) {
                long size = Files.size(copy);
                context.disk().replace(copy, path);
                known.nameAdded();
                known.compacted(partition, size, whole);
                return;
            }
        } catch (IOException failure) {
            if (whole != null) {
                salvage.delete(copy);
            }
            // The file must stay known: an unknown one is deleted as the remains of a crash.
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
    void moveOutdated(int partition) {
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
