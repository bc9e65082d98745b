/**
 * The decisions of backups and restores. The client ({@code tools.backup}) keeps the state of both, so a node remembers
 * nothing between pages, except for a snapshot.
 *
 * <p>For example, the client reads partition 7 from its owners n1, n2 and n3, page by page, and stores it with the
 * fence 5 that follows from their answers. Later a user deletes the key {@code cart}, and the owners purge its
 * tombstone under the fence 8. The backup still has the value, and nothing is left to show that it was deleted. So the
 * nodes refuse to restore that partition, because 5 is below 8, unless the operator accepts that deleted values may
 * return.
 *
 * <ul>
 *   <li>{@link BackupReader} serves the states of a partition page by page, as background work.
 *   <li>{@link PageFences} works out how recent these pages are, so that a restore brings no deleted value back.
 *   <li>{@link LeafRanges} and {@link BundledAnswer} encode parts of the client's requests and of their answers.
 *   <li>{@code sources} chooses the members to read, and decides whether the backup is complete.
 *   <li>{@code chain} decides what an incremental backup stores.
 *   <li>{@code snapshot} preserves the strong keys, for backups that hold each transaction whole or not at all.
 *   <li>{@code restore} compares a backup with the cluster that receives it, and stores its pages.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.backup;

import org.jspecify.annotations.NullMarked;
