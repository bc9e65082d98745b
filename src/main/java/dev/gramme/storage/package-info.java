/**
 * The storage engine: everything that a node keeps on disk, and how it survives a crash.
 *
 * <p><b>Guarantees.</b>
 *
 * <ul>
 * <li>Readers see a mutation as soon as {@link NodeStorage#persist} returns.
 * <li>A mutation whose callback says DURABLE survives a power failure. With
 *     {@link Durability#INTERVAL} it survives a crash of the process, and a power failure unless it
 *     is younger than the interval.
 * <li>A read returns what was written, or fails and names the damaged file. It never returns a damaged value.
 * <li>No dot is ever given to two writes.
 * <li>After a failed fsync, nothing is acknowledged any more.
 * </ul>
 *
 * <p><b>Design.</b> Each mutation goes into a memtable, as in Bigtable (Chang et al. 2006, 5.3), and into one
 * write-ahead {@code log} for the whole node (Gray and Reuter 1993, chapter 9). There is one MVStore file for each
 * {@code partition}, and one for the hints ({@code hint}). From time to time a {@linkplain Checkpointer checkpoint}
 * flushes the memtables with the most pending changes. Each flush adds an SSTable to the file, and the
 * {@link dev.gramme.storage.compaction.Compactor} merges these in the background. The <em>checkpoint file</em>
 * ({@link CheckpointFile}) names the valid version of each file. After a crash the node replays the short remainder of
 * the log into memory, and opens partition files only to replay a purge or a
 * {@linkplain dev.gramme.storage.stores.LogReplay delta}. After a clean shutdown the log is empty.
 *
 * <p><b>Example.</b> n1 puts a key of partition 7 into that partition's memtable, appends it to log segment 12, and
 * acknowledges it after the fsync. A checkpoint later begins segment 13, flushes the memtable to
 * {@code partitions/0007.mv}, fsyncs that file, and names its new version in the checkpoint file. Only then does it
 * drop segment 12, unless another file still needs it. If the power fails before the checkpoint file is written, the
 * new version may be torn, so n1 opens the previous one and replays segment 12.
 *
 * <p><b>A node that may have forgotten some of its own writes takes new actors.</b> A causal context says "all writes
 * of this actor up to this counter". If such a node kept its actor, its next write would cover the forgotten ones too,
 * and the replicas that still have them would drop them. So the node takes new actors whenever it finds damage, and at
 * each start, unless it was shut down cleanly and finds the same directory again.
 *
 * <p><b>A partition that may have lost something is incomplete.</b> This is recorded on disk before a reader can notice
 * ({@code directory}). The node then accepts writes to the partition, but its answers do not count for reads, until the
 * partition is rebuilt from its other owners. Damaged files are not deleted, but moved to {@code quarantine/}. The
 * {@code scrub} looks for damage that nobody has noticed yet.
 *
 * <p><b>Limits.</b> {@link StorageMemory} divides the heap. When four segments' worth of states wait for a
 * checkpoint, the log pauses, so acknowledgements slow down and its queue fills. The store then admits no further
 * writes. An admitted write is never refused: it waits for the log, or the node stops.
 *
 * <p><b>Space.</b> The {@link dev.gramme.storage.space.DiskBudget} admits values only while their flush, a rewrite of
 * the largest file and a reserve still fit. A full node therefore still starts, reads, deletes, shrinks and hands its
 * partitions off.
 *
 * <p><b>Files.</b> {@code docs/internals/storage.md} lists the files of a data directory. The small metadata files are
 * replaced atomically. One of them, {@code identity}, records the format of the whole directory
 * ({@link dev.gramme.storage.directory.DirectoryIdentity#FORMAT}). The engine knows one format: {@code migration}
 * converts the files of earlier releases before they are opened. A newer directory is refused.
 *
 * <p><b>Packages.</b> This package assembles the engine, and none of its subpackages calls it. A write passes through
 * {@code stores} to {@code partition} or {@code hint}, and to the {@code log}. {@code checkpoint}, {@code compaction},
 * {@code space} and {@code scrub} maintain the files in the background. {@code sstable}, {@code file} and
 * {@code directory} define what is on the disk. They all share the {@code settings}, and the helpers in {@code memory}
 * and {@code background}.
 */
@NullMarked
package dev.gramme.storage;

import dev.gramme.storage.checkpoint.Checkpointer;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageMemory;
import org.jspecify.annotations.NullMarked;
