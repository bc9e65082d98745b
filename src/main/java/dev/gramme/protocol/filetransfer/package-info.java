/**
 * Moves a partition as a file, which is what fixed partitions are for (DeCandia et al. 2007, 6.2). A node that holds
 * little of a partition fetches the compressed blocks of another owner's file, and stores them without the commit log.
 *
 * <p>For example, n4 gains a large partition from n1. It fetches n1's file piece by piece, checks it and installs it.
 * Meanwhile a client has written the key {@code cart}, so n4 keeps its own state of that key and ignores the one in the
 * file. The partition's ordinary transfer then compares Merkle leaves with n1, finds {@code cart} if the two states
 * differ, and merges them.
 *
 * <h2>A file transfer only saves work</h2>
 *
 * <p>The file goes <em>beneath</em> what the node has: it adds the keys that the node lacks, and changes no other. For
 * those keys, that equals a merge. It never makes a partition complete. The ordinary transfer or the exchange that
 * asked for it runs afterwards as usual, compares Merkle leaves, and merges what still differs. So a file transfer may
 * fail or be declined at any point.
 *
 * <h2>The rules of a merge still hold</h2>
 *
 * <ul>
 *   <li>A file bears the purge fence that its source had when it began. The receiver installs it only if it would merge
 *       a page with that fence at that moment. From then on, the node counts as holding the partition, so a missed
 *       purge sets the file aside.
 *   <li>Before it installs the file, the receiver removes the states for which a merge does more than store them
 *       ({@code dataplane.PlainStates}). They arrive with the comparison. It reads every state, except in SSTables
 *       whose {@code StateTraits} show that they have no such state.
 *   <li>Indexes get the entries of the copied values from a pass, once the partition is complete.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.filetransfer;

import org.jspecify.annotations.NullMarked;
