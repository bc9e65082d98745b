/**
 * The life cycle of the partition files: opening, writing, compacting, replacing and quarantining them.
 * {@link PartitionFiles} is the entry point, and {@link KnownFiles} answers questions that need no open file. This
 * package knows nothing of memtables and caches, and leaves the contents of a file to {@code sstable}.
 *
 * <p>Each commit makes a new <em>version</em> of a file. The <em>valid</em> version is the last one that was fsynced,
 * and the file is opened at it. A file's <em>shape</em> is the figures by which compactions are planned. A
 * <em>tier</em> is SSTables of similar size, which are merged when there are enough of them.
 *
 * <p><b>Compaction.</b> {@link PartitionCompaction} merges SSTables within a file, or {@linkplain PartitionRewrite
 * rewrites} the whole file. It shares the partition's lock with flushes, and takes it only for one commit at a time, or
 * for the last few megabytes of a rewrite.
 *
 * <p>For example, most keys of partition 7 have been purged, so n1 copies the rest to a new file. A checkpoint flushes
 * to the old file meanwhile, and the rewrite catches up with that. n1 fsyncs the new file, and only then gives it the
 * name {@code 0007.mv}. A crash leaves one file or the other, and both hold what the last checkpoint wrote.
 *
 * <p><b>Damage.</b> {@link PartitionQuarantine} quarantines a damaged file, and replaces it by a new one with its
 * intact states ({@link StateSalvage}). Before readers can notice, the partition is marked incomplete, so that it is
 * rebuilt from the other owners.
 */
@NullMarked
package dev.gramme.storage.partition.files;

import org.jspecify.annotations.NullMarked;
