package dev.gramme.storage.partition;

import dev.gramme.storage.sstable.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * The second half of a read of one partition, whose data lies in two layers: recent writes in the memtable, and the
 * rest in a file. An implementation typically copies what it needs of the memtable when it is created, and
 * {@link #with} merges that with the file. {@link #with} may be called again if reading the file fails.
 *
 * @param <P> what is read
 */
interface LayeredRead<P> {
    /**
     * @param file null if the partition has none, or if the partition was dropped and its file awaits removal
     * @throws dev.gramme.protocol.replica.StoreBrokenException if the file can't be read
     */
    P with(@Nullable Snapshot file);
}
