/**
 * The scrub: it periodically reads everything on disk, to find damage before a client does.
 *
 * <p>Latent disk errors occur in bursts, and tend to be discovered when the other replica is already needed
 * (Bairavasundaram et al. 2007; Schwarz et al. 2004, "Disk Scrubbing in Large Archival Storage Systems"). So
 * {@link Scrub} reads the partition files, the hints, the log and the metadata files in turn, once per interval, or
 * immediately when an operator requests it.
 *
 * <p>It reads the bytes of the files, not the pages that an open store has in memory
 * ({@link dev.gramme.storage.file.ReadOnlyStoreFile}). It works in small slices, between which it yields to clients. A
 * partition's file is read at a pinned version, so that flushes and merges need not wait.
 *
 * <p>A damaged partition or hint file is quarantined, as if a reader had found the damage. For example, a block of
 * partition 7 fails its checksum at n1, and fails again after the file is reopened. n1 marks the partition incomplete,
 * salvages the intact states into a new file, and gets the rest from n2 and n3. Damage in the log or in a metadata file
 * loses nothing while the node runs, because everything in them is also in memory: the node writes it again.
 */
@NullMarked
package dev.gramme.storage.scrub;

import org.jspecify.annotations.NullMarked;
