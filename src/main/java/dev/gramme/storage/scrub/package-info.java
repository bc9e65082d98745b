/**
 * The scrub: it reads everything on the disk from time to time, to find damage before a client does.
 *
 * <p>Latent disk errors come in groups, and show up when the other copy is already needed (Bairavasundaram et al. 2007;
 * Schwarz et al. 2004, "Disk Scrubbing in Large Archival Storage Systems"). So {@link Scrub}
 * reads the partitions' files, the hints, the log and the small files, one after the other, once in an interval, or all
 * at once when an operator asks for it.
 *
 * <p>It reads the bytes of the files, not the pages that an open store has in memory
 * ({@link dev.gramme.storage.record.ReadOnlyStoreFile}). It works in small slices, because nothing may commit to a file
 * meanwhile.
 *
 * <p>A damaged partition or hint file is quarantined, as if a reader had found the damage. Damage in the log or in a
 * small file costs nothing while the node runs, because everything in them is also in memory: the node writes it again.
 */
@NullMarked
package dev.gramme.storage.scrub;

import org.jspecify.annotations.NullMarked;
