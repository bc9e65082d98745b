/**
 * Erases deleted data from the files of all nodes, and keeps the <em>watermark</em>: the time before which everything
 * that was deleted, replaced or had expired is gone. The Dynamo paper has nothing of the kind. Lethe (Sarkar et al.
 * 2020) bounds the life of deleted data in one LSM tree; a cluster must also reach its stale replicas and queues.
 *
 * <p>All nodes go through the {@linkplain ErasureStep steps} of a <em>round</em> together, without a leader ({@link
 * ErasureRounds}). The first steps bring every delete from before the round to every owner. Then each node reads its
 * states, forgets what it may, and notes the oldest <em>remains</em> that must stay, such as a tombstone ({@link
 * KeyRemains}). A new purge fence shuts out the writes that are still in flight ({@link FenceWait}). Last, each node
 * rids its files of all that its states no longer have ({@link ErasableFiles}). The watermark becomes the round's
 * beginning, or the time of the oldest remains on any node.
 *
 * <p>For example, a round begins on Friday at noon. Ann was deleted on Wednesday, and her tombstone is purged. Bob was
 * deleted on Friday at nine, and his tombstone still has his name. The round erases both values, and the watermark
 * becomes Friday at nine.
 *
 * <p>A round lives only in memory. A restart, a ring change or a loss of data on any node voids it, so no node relies
 * on a step that a disk may have lost. Each node saves the watermark beside its data, so a restored disk brings its
 * older watermark along, and the other nodes go back to that.
 */
@NullMarked
package dev.gramme.protocol.erasure;

import org.jspecify.annotations.NullMarked;
