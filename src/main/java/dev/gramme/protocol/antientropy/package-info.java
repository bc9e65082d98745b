/**
 * Anti-entropy: makes replicas equal again, whatever has happened to them, at a cost that depends on the size of the
 * difference, not on the amount of data (DeCandia et al. 2007, 4.7).
 *
 * <p><b>Trees.</b> For each partition, every owner keeps a {@linkplain MerkleTree Merkle tree} (Merkle 1987) over the
 * states that its readers see. The partition's token range is divided into 4,096 equal leaves, under nodes with sixteen
 * children each. Two owners with the same data have the same root. A leaf is a sum over its entries, so a write updates
 * it without reading the others. Keys are ordered by token, so the keys of a leaf are neighbours in the store. The
 * store provides its trees through {@link MerkleTrees}.
 *
 * <p><b>Exchanges.</b> For each pair of owners, one of the two begins an {@link Exchange} at
 * regular intervals ({@code ExchangeSchedule}):
 *
 * <ol>
 *   <li>It compares the trees from the root down, where hashes differ.
 *   <li>It fetches the leaves in which only the other owner holds anything.
 *   <li>It compares the keys in the other leaves that differ.
 *   <li>It fetches the states that differ at the other owner, and merges them.
 *   <li>It sends the other owner what that one lacks.
 * </ol>
 *
 * <p>The other side ({@link ExchangeResponder}) only answers, and keeps no state.
 *
 * <p><b>Example.</b> n1 and n2 hold the same keys, but n1 has missed a write to {@code cart}. n1 sends its root hash,
 * which differs from n2's. In each of three replies, one of n2's sixteen hashes differs, which leads to a single leaf.
 * n2 lists that leaf's keys with their digests, and only {@code cart} differs. n1 fetches n2's state and merges it. The
 * result equals n2's state, so n1 sends nothing back.
 *
 * <p><b>Guarantee.</b> Once writes have ceased and every two owners have completed an exchange, all owners hold the
 * same data, whichever of them had lost what, and without any read. Writes during an exchange do no harm: all that an
 * exchange does is merge, which may be repeated, and the next exchange finds what this one missed.
 *
 * <p><b>Rebuilding.</b> If a node has lost part of a partition
 * ({@link dev.gramme.protocol.core.replica.IncompletePartitions}), it compares that partition with all other owners,
 * before any other. Then its answers count for readers again. {@code PartitionRebuild} explains why that is enough.
 *
 * <p><b>Limits.</b> An exchange keeps the keys of about one message in memory, and the budget of background work admits
 * each of its steps. Both sides check that they own the partition by the settled ring.
 *
 * <p><b>Not covered.</b> Nodes that gain a partition copy it from its owners instead ({@code transfer}). Hashes have 64
 * bits, so two different states can look equal; {@link MerkleTree} says how rarely, and why that
 * is acceptable.
 */
@NullMarked
package dev.gramme.protocol.antientropy;

import org.jspecify.annotations.NullMarked;
