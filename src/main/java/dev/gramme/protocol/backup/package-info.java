/**
 * The decisions of backups and restores. The client ({@code tools.backup}) keeps the state of both, so a node remembers
 * nothing between pages, except for a snapshot.
 *
 * <ul>
 *   <li>{@link BackupReader} serves the states of a partition page by page, as background work.
 *   <li>{@link PageFences} works out how recent these pages are, so that a restore brings no deleted value back.
 *   <li>{@code sources} chooses the members to read, and decides whether the backup is complete.
 *   <li>{@code chain} decides what an incremental backup stores.
 *   <li>{@code snapshot} preserves the strong keys, for backups that hold each transaction whole or not at all.
 *   <li>{@code restore} compares a backup with the cluster that receives it, and stores its pages.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.backup;

import org.jspecify.annotations.NullMarked;
