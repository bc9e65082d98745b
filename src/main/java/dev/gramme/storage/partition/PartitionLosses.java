package dev.gramme.storage.partition;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Marks a partition incomplete when its file was lost or damaged, and counts the losses. Caches and Merkle trees over
 * the lost records are dropped when their owners see a new count.
 */
final class PartitionLosses {
    private final DataDirectory directory;
    private final IncompletePartitionsFile incomplete;
    private final AtomicIntegerArray counts;

    PartitionLosses(DataDirectory directory, int partitions, IncompletePartitionsFile incomplete) {
        this.directory = directory;
        this.incomplete = incomplete;
        this.counts = new AtomicIntegerArray(partitions);
    }

    /** How often the partition has lost records in this run. */
    int count(int partition) {
        return counts.get(partition);
    }

    /**
     * Runs {@code hideRecords}, after which readers find less than there was. The partition is marked incomplete, on
     * the disk too, before that, and once more after it. The second mark voids comparisons with other owners that began
     * in between, because their Merkle tree still had the lost records.
     *
     * @throws StoreBrokenException if the mark can't be written
     */
    void recordLoss(int partition, Runnable hideRecords) {
        markIncomplete(partition);
        hideRecords.run();
        counts.incrementAndGet(partition);
        markIncomplete(partition);
    }

    private void markIncomplete(int partition) {
        try {
            incomplete.markIncomplete(partition);
        } catch (UncheckedIOException notWritten) {
            throw new StoreBrokenException(
                    "the file " + directory.partitionFile(partition) + " is damaged: " + notWritten.getMessage(),
                    notWritten);
        }
    }
}
