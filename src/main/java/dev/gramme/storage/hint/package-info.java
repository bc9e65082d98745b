/**
 * The hints that this node keeps for owners that missed a write.
 *
 * <p>New hints and dropped ones are in memory and in the commit log, until a checkpoint writes them to the file
 * {@code hints.mv}. {@link HintStore} counts hints by owner and partition, so that nothing searches where there are
 * none. A damaged file is quarantined and its hints are lost: read repair and anti-entropy deliver their writes
 * instead, if some owner has them. The {@linkplain StoredOutbox outbox} is stored in the same file.
 *
 * <p>A purge of tombstones may begin only when no node has an older hint. For example, n4 keeps a hint while n3 is
 * down, delivers it when n3 returns, and drops it. Until the log has that drop, a crash would bring the hint
 * back, and with it a value that may have been deleted since. So n4 still counts as having hints for that partition
 * ({@link PendingHintDrops}).
 */
@NullMarked
package dev.gramme.storage.hint;

import org.jspecify.annotations.NullMarked;
