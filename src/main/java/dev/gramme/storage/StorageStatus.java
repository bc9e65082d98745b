package dev.gramme.storage;

import java.util.List;

/**
 * The state of a node's storage, for metrics and health checks.
 *
 * @param writable whether new values can become durable
 * @param full whether the disk has no room for values. It may still take deletes, by which clients can free it
 * @param logFailure why the log accepts nothing more, so that the node must stop; empty while it works
 * @param keepsActors whether the last boot shut down cleanly and this is its directory, so that this boot keeps the
 *     last boot's actors. If not, and writes are acknowledged before their fsync, index updates may be lost, so the
 *     node has the indexes checked
 * @param logFsyncs fsyncs of the log in this boot
 * @param logBytes in all files of the log
 * @param writtenBytes to the log, the partition files and the hints in this boot, in whole blocks
 * @param queuedMutations mutations that wait for the log
 * @param unflushedBytes of states and hints in memory that the data files do not hold yet
 * @param openPartitionFiles partition files that are open
 * @param checkpoints in this boot
 * @param replayedMutations mutations that the start replayed from the log
 * @param truncatedLogBytes of an unfinished write that the start cut off the log
 * @param unavailableFiles a sentence for each file that can't be used now though nothing says that it is damaged
 * @param damage a sentence for each damage that was found in this boot. The damaged files are kept in the quarantine
 *     directory
 */
public record StorageStatus(
        boolean writable,
        boolean full,
        String logFailure,
        boolean keepsActors,
        long logFsyncs,
        long logBytes,
        long writtenBytes,
        int queuedMutations,
        long unflushedBytes,
        int openPartitionFiles,
        long checkpoints,
        long replayedMutations,
        long truncatedLogBytes,
        List<String> unavailableFiles,
        List<String> damage) {}
