/**
 * The states of the keys that this node owns, and the Merkle trees over them.
 *
 * <p><b>Three layers.</b> {@link StateStore} looks for a state first in a cache, then in the partition's memtable,
 * and then in the partition's file. A write goes to the memtable, and readers see it at once. A checkpoint
 * writes the memtables to the files ({@link MemtableFlusher}); a state leaves the memtable only when the file that has
 * it is fsynced.
 *
 * <p><b>Terms.</b> <em>Recent</em> means in the memtable. A <em>row key</em> is a key in its stored form, which begins
 * with its token. A <em>removal</em> is the entry that a purge leaves: unlike a tombstone, it says that the key has no
 * state at all. Other threads change a file while its loop runs, and two counters reveal that. The file's
 * <em>revision</em> changes with its states, and is odd during a flush and even, or <em>settled</em>, otherwise. Its
 * <em>losses</em> count the changes that invalidate the loop's caches: damage, or the arrival of a transferred file.
 *
 * <p><b>Merkle trees.</b> Keys are stored in token order, each with the digest of its state. The leaves of the tree
 * over them are stored in the same {@linkplain dev.gramme.storage.sstable SSTables} as the keys, so they are correct
 * after any crash. {@link StoredMerkleTrees} combines them with the memtable, so that a tree covers exactly what
 * readers see.
 *
 * <p><b>Key index.</b> Each SSTable also has its keys in the order of bucket and name. A listing merges them with the
 * memtable ({@link dev.gramme.storage.partition.names}).
 *
 * <p><b>Dropping a partition.</b> One mutation hides everything at once. For example, n1 has handed partition 7 over to
 * n4, and drops it. An empty layer goes on top of the {@link PartitionMemtable}, and hides the older states and the
 * file from readers. A crash before the log has the drop would bring them back, so only the first checkpoint that
 * begins after the drop was durable deletes the file. A drop of outdated data moves the file to the quarantine instead.
 *
 * <p><b>Purging tombstones.</b> One mutation removes the named keys, unless they have changed, and raises the
 * partition's purged fence. No file forgets a key before the checkpoint file has that fence.
 *
 * <p><b>File transfers.</b> A large partition moves to a new owner as the pages of its file, and bypasses the log
 * ({@link TransferredFiles}).
 *
 * <p><b>Files.</b> {@link dev.gramme.storage.partition.files} opens, compacts and quarantines the files, and {@link
 * dev.gramme.storage.partition.due} finds the keys that are due for a purge or an expiry.
 */
@NullMarked
package dev.gramme.storage.partition;

import org.jspecify.annotations.NullMarked;
