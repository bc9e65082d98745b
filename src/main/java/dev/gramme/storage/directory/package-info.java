/**
 * The data directory: who may use it, what its metadata files say, and what a failed access to a file proves.
 *
 * <p><b>One node, one directory.</b> {@link DataDirectory} locks the directory and refuses
 * one that belongs to another node or cluster, was made for another number of partitions or replicas, or has a newer
 * format. The file {@code identity} holds all of that, and the node's two actors.
 *
 * <p><b>Is it the directory that this node left?</b> Only then may the node continue with its actors. A node that was
 * killed may have forgotten some of its own writes, and a copied directory may be in use twice. So a clean shutdown
 * leaves the file {@code closed}, and {@code identity} notes that file's inode, change time and birth time, which no
 * program can set. A directory that does not match gets new actors.
 *
 * <p><b>What may be missing?</b> The file {@code lacking} lists the incomplete partitions
 * ({@link IncompletePartitionsFile}). The file {@code log-reach} names the last log segment, so that a lost end of the
 * log is noticed ({@link LogEndMark}). Each metadata file has a checksum and is replaced as a whole
 * ({@link AtomicFile}).
 *
 * <p><b>Damaged or only unavailable?</b> A file that can't be opened or read is not damaged. {@link StoreFailure}
 * classifies failures, and {@link DamageConfirmation} requires wrong bytes, twice, before a file is quarantined.
 * {@link dev.gramme.protocol.damage} decides about read errors that last.
 */
@NullMarked
package dev.gramme.storage.directory;

import org.jspecify.annotations.NullMarked;
