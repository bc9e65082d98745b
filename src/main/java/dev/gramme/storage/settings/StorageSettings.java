package dev.gramme.storage.settings;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.replica.DiskReserve;
import java.nio.file.Path;

/**
 * The configuration of a node's storage. The first start writes the cluster's name, the node's id and Q into the
 * directory. They can never change after that.
 *
 * <p>The {@code must...} methods are the steps of backpressure. As pending changes grow, a checkpoint begins at 2.5
 * segments' worth, it stops giving way to clients at 3.25, and the log pauses at 4. Writes are refused when the
 * memtables exceed their share of the heap.
 *
 * @param partitions Q
 * @param replicas N of the first ring, which counts until a ring is saved. With 1, the node goes on with what is left
 *     of a truncated file even if that may have deleted values, because no other owner has the data
 * @param intervalMillis with {@link Durability#INTERVAL}, the log is fsynced at least this often
 * @param loops how many data loops use the storage. Loop {@code i} owns the partitions {@code p} with {@code p % loops
 *     == i}
 * @param segmentBytes the size of a log segment. A few segments' worth of states wait in memory, and in the log, before
 *     a checkpoint writes them
 * @param maxQueuedMutations that wait for the log. If there are more, writes are refused
 * @param minFreeBytes the reserve that clients' values can't use: see {@link dev.gramme.storage.space.DiskBudget}. With
 *     0 there is no budget, and writes go on until the disk refuses one
 */
public record StorageSettings(
        Path directory,
        NodeId node,
        String cluster,
        int partitions,
        int replicas,
        Durability durability,
        int intervalMillis,
        int loops,
        StorageMemory memory,
        long segmentBytes,
        int maxQueuedMutations,
        long minFreeBytes) {
    /** Clients are quiet if they have written next to nothing for this time. */
    public static final int QUIET_MILLIS = 10_000;

    public StorageSettings {
        if (partitions < 1 || replicas < 1 || loops < 1 || intervalMillis < 1 || maxQueuedMutations < 1) {
            throw new IllegalArgumentException("partitions, replicas, loops, interval and queue must be 1 or more");
        }
        if (segmentBytes < 4096 || minFreeBytes < 0) {
            throw new IllegalArgumentException(
                    "a log segment needs at least 4096 bytes, and the space to leave free can't be negative");
        }
    }

    /** Settings with shares of this process's heap. */
    public static StorageSettings defaults(
            Path directory, NodeId node, String cluster, int partitions, int replicas, int loops) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new StorageSettings(
                directory,
                node,
                cluster,
                partitions,
                replicas,
                Durability.SYNC,
                /* intervalMillis= */ 50,
                loops,
                StorageMemory.ofHeap(heapBytes),
                StorageMemory.segmentBytes(heapBytes),
                /* maxQueuedMutations= */ 32_768,
                /* minFreeBytes= */ DiskReserve.BASE_BYTES);
    }

    public StorageSettings withDurability(Durability durability, int intervalMillis) {
        return new StorageSettings(
                directory,
                node,
                cluster,
                partitions,
                replicas,
                durability,
                intervalMillis,
                loops,
                memory,
                segmentBytes,
                maxQueuedMutations,
                minFreeBytes);
    }

    /**
     * Whether a checkpoint must write the files that changed most.
     *
     * @param waitingBytes of states that wait in memory, or of the log. After a crash the log must fit into memory
     */
    public boolean mustWriteSome(long waitingBytes) {
        return waitingBytes > segmentBytes * 5 / 2;
    }

    /**
     * Whether a checkpoint must write all files, because clients have written next to nothing for a while. The fewer
     * changes are pending, the longer it waits, because each file costs an fsync.
     *
     * @param waitingBytes of states that wait in memory, or of the log
     * @param quietMillis since clients wrote more, or since the last such checkpoint
     */
    public boolean mustWriteAll(long waitingBytes, long quietMillis) {
        // One segment's worth of changes waits for QUIET_MILLIS, and a tenth of that ten times as long.
        return quietMillis >= QUIET_MILLIS
                && waitingBytes > 0
                && quietMillis > QUIET_MILLIS * (double) segmentBytes / waitingBytes;
    }

    /**
     * Whether clients have written so much since the last checkpoint of all files that another would not be cheap.
     *
     * @param waitingBytes of states that wait in memory
     */
    public boolean areClientsBusy(long waitingBytes) {
        return waitingBytes > segmentBytes / 8;
    }

    /** With less free space the log is full. The rest is for admitted writes, drops and the metadata files. */
    public long logFloorBytes() {
        return minFreeBytes / 32;
    }

    /** How much of the log remains after a checkpoint of some files. */
    public long keptLogBytes() {
        return segmentBytes * 2;
    }

    /**
     * Whether a checkpoint may not pause.
     *
     * @param waitingBytes of states that wait in memory, or of the log
     */
    public boolean mustHurry(long waitingBytes) {
        return waitingBytes > segmentBytes * 13 / 4;
    }

    /** Whether so many states wait for a checkpoint that the log must pause. */
    public boolean mustPauseLog(long unflushedBytes) {
        return unflushedBytes > 4 * segmentBytes;
    }

    /**
     * Whether a partition whose file can't be used must take no new keys. No checkpoint can free its memtable, which
     * would otherwise grow until all partitions refuse writes.
     *
     * @param waitingBytes of states that wait in memory for all such files
     */
    public boolean mustRefuseNewKeys(long waitingBytes) {
        return waitingBytes > segmentBytes;
    }

    /** Whether so many states wait for a checkpoint that writes must be refused. */
    public boolean mustRefuseWrites(long unflushedBytes) {
        return unflushedBytes > memory.unflushedBytes();
    }
}
