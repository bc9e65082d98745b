/**
 * Reads the pages of listings, at a cost that does not depend on how many keys were deleted. {@link KeyPageScan} merges
 * the names in a partition's memtable and SSTables.
 *
 * <p>A name is <em>hidden</em> if its key was deleted, has expired or was purged. Tombstones stay among the live names
 * for a day. A page skips them in two ways:
 *
 * <ul>
 *   <li>Each SSTable stores where it has long <em>stretches</em> of tombstones ({@link SstableNames}). Within a
 *       stretch, only another source can have a value. Stretches help from the first page on, also after a restart.
 *   <li>That leaves tombstones in the memtable, deleted values that no merge has dropped yet, and expired values. The
 *       first page that passes them remembers their range as a <em>gap</em> ({@link Gaps}). A page's use of that cache
 *       is a <em>visit</em>.
 * </ul>
 *
 * <p>For example, items 1 to 9,000 of a queue were deleted. An SSTable has the tombstones of the first 8,000, and the
 * memtable has the rest. The first page reads 16 tombstones, jumps to the end of the stretch, passes the last 1,000 one
 * by one, and lists item 9,001. It caches the whole range as a gap, so the next page goes straight to that item. A new
 * put of item 500 splits the gap in two.
 *
 * <p>Neither way changes which names an owner lists. A name that only a stale owner lists still loses against the
 * others' tombstone, because the coordinator reads each key on which the pages differ.
 */
@NullMarked
package dev.gramme.storage.partition.names;

import org.jspecify.annotations.NullMarked;
