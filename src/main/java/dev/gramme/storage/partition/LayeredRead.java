package dev.gramme.storage.partition;

import dev.gramme.storage.run.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * A read of one partition that has copied what it needs of the memtable, and merges that with the file.
 *
 * @param <P> what is read
 */
interface LayeredRead<P> {
    /**
     * @param file null if the partition has none, or if readers don't see it
     * @throws dev.gramme.protocol.replica.StoreBrokenException if the file can't be read
     */
    P with(@Nullable Snapshot file);
}
