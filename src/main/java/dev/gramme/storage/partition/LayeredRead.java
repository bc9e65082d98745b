package dev.gramme.storage.partition;

/**
 * A read of one partition that has copied what it needs of the memtable, and merges that with the file.
 *
 * @param <P> what is read
 */
interface LayeredRead<P> {
    /** The result for a partition without a file. */
    P withoutFile();

    /** @throws dev.gramme.protocol.replica.StoreBrokenException if the file can't be read */
    P withFile(PartitionFile file);
}
