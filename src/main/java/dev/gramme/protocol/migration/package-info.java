/**
 * The decisions of {@code gramme import --follow}, which copies a DynamoDB table while it is being written.
 *
 * <p>The source's stream is used only for its keys. {@link LiveCopy} reads each changed item again, consistently, and
 * writes what it finds. For example, the Scan copies an item with the value 1, and writers then set it to 2 and to 3.
 * The stream names its key twice, and each time the copy reads 3 and writes that. Every change is followed by such a
 * read, and an item is never being copied twice at once, so the last write has the current value. The order of the
 * shards therefore does not matter, and neither does repeating a round.
 *
 * <p>A stream drops its records after 24 hours, and a shard that nobody has seen vanishes without an error.
 * {@link CopyPosition} therefore tracks the time of the oldest change that may be unread, and the copy stops before
 * that change can expire.
 *
 * <p>A copy ends in one of two ways. Either the stream is disabled, and {@link StreamCursor} has read each shard
 * to the end, or the user has stopped the writers, and {@link TableRepair} has compared all items.
 */
@NullMarked
package dev.gramme.protocol.migration;

import org.jspecify.annotations.NullMarked;
