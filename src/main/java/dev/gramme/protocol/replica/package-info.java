/**
 * Stores one node's replicas of keys: merges the states that other nodes send, answers reads, and creates new versions
 * (DeCandia et al. 2007, 4.3 to 4.5; Almeida et al. 2014).
 *
 * <p><b>Example.</b> n1, n2 and n3 own the key {@code cart}. n1 coordinates a put of "milk": it mints the dot (n1, 5),
 * stores the version, and sends the key's state to the others. n2 already holds "eggs" with the dot (n2, 3), which that
 * state's context does not cover, so its merge keeps both as siblings. n2 acknowledges when the result is durable. n3
 * is down, so n4 stores the state as a hint for it.
 *
 * <p><b>Merging.</b> Replicas send each other whole states and merge them
 * ({@link dev.gramme.model.version.VersionSet#merge}). They never merge a partial state: its context would cover
 * siblings that it does not contain, and the receiver would delete them. A large document may travel as a delta, but
 * the receiver first rebuilds the whole state from it. A delete is a version like any other, with a tombstone as its
 * content.
 *
 * <p><b>Acknowledgements.</b> A node acknowledges a write when the merged state is durable. If the write changes
 * nothing, but the same state is still on its way to the disk, the node waits for that.
 *
 * <p><b>New versions.</b> {@code VersionWriter} guarantees that no version is replaced by a write whose writer had not
 * seen it. A context says "all dots of this actor up to n", so an actor may mint a dot for a key only while the store
 * holds every version that it ever created for that key. If another node or a client has seen more of them, the store
 * has lost some. The node then continues as a new actor.
 *
 * <p><b>Duplicates.</b> A retry or a hedge may send one write to several coordinators, which makes it <em>resent</em>.
 * A key recognises the duplicates by their idempotency key, and keeps its resent writes in a separate list, from which
 * ordinary writes can't push them before a late duplicate arrives. A <em>reminder</em> is a duplicate that only tells a
 * coordinator that the write was resent, and never makes a version.
 *
 * <p><b>Incomplete partitions.</b> A node that may have lost part of a partition ({@link
 * dev.gramme.protocol.core.replica.IncompletePartitions}) still accepts writes and creates versions: its actor is new,
 * and a version covers only what its writer has seen, here or elsewhere. It tells readers that its answer may be
 * incomplete, because R + W &gt; N relies on owners that hold all that they have acknowledged.
 *
 * <p><b>Ownership.</b> A node that owns the partition by neither ring stores nothing as an owner, and tells the sender
 * so. An owner may keep hints for other owners too. Such a hint is normally an empty <em>pointer</em>
 * (see {@code protocol.hints}). Hints survive when a change of the ring makes an owner a fallback or a fallback an
 * owner ({@code HintWriter}).
 *
 * <p><b>Many keys at once.</b> {@link PartitionWriter} merges whole pages of a partition in the same
 * way. {@link BackupRestore} does so for backups, unless they are older than the last purge of
 * tombstones, and stores a hint for every other owner.
 *
 * <p>This package does not choose replicas or count answers ({@code coordinator}), deliver hints ({@code hints}), or
 * look for differences between replicas ({@code antientropy}).
 */
@NullMarked
package dev.gramme.protocol.replica;

import org.jspecify.annotations.NullMarked;
