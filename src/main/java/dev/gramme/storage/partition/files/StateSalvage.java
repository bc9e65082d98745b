package dev.gramme.storage.partition.files;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.ReadError;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.sstable.FileRewrite;
import dev.gramme.storage.sstable.IntactStates;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the intact states of a partition's damaged file to a new one. The other owners may have damage in the same
 * partition, or there may be none, so one damaged page must not cost all the others. Each state has a checksum and a
 * digest, so nothing wrong is copied. The partition still counts as incomplete, and fetches the rest from the other
 * owners as after any loss.
 */
final class StateSalvage {
    private static final System.Logger LOG = System.getLogger(StateSalvage.class.getName());

    /** Merges within the new file may waste an eighth of it. Larger ones are left to the merge thread. */
    private static final int MERGED_SHARE = 8;

    private final StorageContext context;
    private final BooleanSupplier isWanted;

    /** @param isWanted asked regularly; false cancels the salvage */
    StateSalvage(StorageContext context, BooleanSupplier isWanted) {
        this.context = context;
        this.isWanted = isWanted;
    }

    /**
     * Makes a new file at {@code newPath} from the damaged one.
     *
     * @param bytes that the new file will take, estimated
     * @param validVersion the last valid version of the damaged file
     * @param skipsUnreadable whether to give up the parts that the disk can't read, too
     * @return the new file's version; null if nothing could be salvaged
     * @throws StoreBrokenException if a later attempt may salvage more, for example after an I/O error
     * @throws CancellationException if it is no longer wanted
     */
    StateFile.@Nullable FileVersion newFile(
            int partition,
            Path damaged,
            long bytes,
            StateFile.FileVersion validVersion,
            Path newPath,
            boolean skipsUnreadable) {
        try (ReadOnlyStoreFile source = ReadOnlyStoreFile.open(damaged, validVersion, context.disk())) {
            PartitionFile file = PartitionFile.openReadOnly(damaged, source, context.partitions());
            if (file == null || file.fileVersion().isShorterThan(validVersion)) {
                throw new StoreBrokenException(
                        "it is at an older state, which may have values that were deleted since");
            }
            requireRoom(damaged, bytes);
            try (Snapshot states = file.snapshot();
                    FileRewrite intact = new FileRewrite(newPath, context)) {
                copy(damaged, new IntactStates(states, partition, context.partitions()), intact, bytes);
                // The copy has passed over what it could not read. After an I/O error those states may be intact, and
                // must not be given up.
                if (!skipsUnreadable) {
                    source.requireNoFailedRead();
                }
                return intact.finish(file.fileVersion());
            }
        } catch (CancellationException unwanted) {
            throw unwanted;
        } catch (IOException | RuntimeException failure) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "No records could be salvaged from {0}: {1}",
                    damaged,
                    failure.toString());

            delete(context, newPath);
            if (Disk.isFull(failure)) {
                throw new StoreBrokenException(
                        "the file " + damaged
                                + " is damaged, and stays until the disk has space for a copy of its intact"
                                + " records",
                        failure);
            }
            // Give up the whole file only if its bytes are wrong, or unreadable when that is accepted. Any other
            // failure may pass, so the file stays for a later attempt.
            if (StoreFailure.of(failure) != StoreFailure.DAMAGED
                    && !(skipsUnreadable && ReadError.in(failure, damaged) != null)) {
                throw context.unavailableFiles().report(damaged, failure);
            }
            return null;
        }
    }

    /** Frees the room of a new file that is not used. */
    static void delete(StorageContext context, Path newPath) {
        try {
            context.disk().delete(newPath);
        } catch (IOException left) {
            // The next start deletes it.
        }
    }

    /** The new file may use half of the space that is normally left free, as a compaction on a full disk may. */
    static boolean hasRoom(StorageContext context, Path damaged, long bytes) {
        try {
            return context.disk().usableBytes(damaged) - context.settings().minFreeBytes() / 2 >= bytes;
        } catch (IOException unknown) {
            // If something is wrong with the disk, the next write shows it.
            return true;
        }
    }

    private void requireRoom(Path damaged, long bytes) throws IOException {
        if (!hasRoom(context, damaged, bytes)) {
            throw new IOException("no space left for a copy of the intact records");
        }
    }

    private void copy(Path damaged, IntactStates states, FileRewrite into, long bytes) throws IOException {
        AtomicBoolean hasNewSstable = new AtomicBoolean();
        while (states.next((rowKey, state) -> hasNewSstable.set(into.add(rowKey, state)))) {
            if (!isWanted.getAsBoolean()) {
                throw new CancellationException("the node stops, or the file was removed");
            }
            if (hasNewSstable.getAndSet(false)) {
                requireRoom(damaged, /* bytes= */ 0);
                into.mergeTiers(bytes / MERGED_SHARE);
            }
        }
    }
}
