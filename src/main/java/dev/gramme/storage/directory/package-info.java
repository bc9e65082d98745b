/**
 * The data directory: who may use it, what its metadata files say, and what a failed access to a file proves.
 *
 * <p><b>One node, one directory.</b> {@link DataDirectory} locks the directory and refuses one that belongs to another
 * node or cluster, was made for another number of partitions, or has a newer format. The file {@code identity} holds
 * all of that, and the node's two actors: one for the keys that it owns, and one for the writes that it takes as a
 * fallback.
 *
 * <p><b>Is it the directory that this node left?</b> Only then may the node continue with its actors. A node that was
 * killed may have forgotten some of its own writes, and a copied directory may be in use twice. So a clean shutdown
 * leaves the file {@code closed}, and {@code identity} notes that file's inode, change time and birth time, which no
 * program can set.
 *
 * <p>For example, n1 is shut down cleanly and started again: {@code closed} matches, and its actors may continue. After
 * {@code kill -9} there is no such file, and n1 takes new actors. If its directory is copied to another machine after a
 * clean shutdown, {@code closed} is another file there. n1 then takes new actors, and also marks all partitions
 * incomplete, because the copy may be older than writes that n2 and n3 hold.
 *
 * <p><b>What may be missing?</b> The file {@code lacking} lists the incomplete partitions
 * ({@link IncompletePartitionsFile}). The file {@code log-reach} names the last log segment, so that a lost end of the
 * log is noticed ({@link LogEndMarker}). Each metadata file has a checksum and is replaced as a whole
 * ({@link AtomicFile}).
 *
 * <p><b>Damaged or only unavailable?</b> A file that can't be opened or read is not damaged. {@link StoreFailure}
 * classifies failures, and {@link DamageConfirmation} requires wrong bytes, twice, before a file is quarantined.
 * {@link dev.gramme.protocol.damage} decides about read errors that last.
 */
@NullMarked
package dev.gramme.storage.directory;

import org.jspecify.annotations.NullMarked;
