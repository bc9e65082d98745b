/**
 * The searches for keys whose time has come: old tombstones, expired values and expired items of tables. They read an
 * index of {@linkplain dev.gramme.storage.sstable.Deadlines deadlines} in the partition's file, and let the memtable
 * override it. They see both only through {@link SearchedPartition}, so the simulator runs them too.
 *
 * <p>For example, an SSTable says that {@code a} and {@code b} were deleted at 9:00, and {@code c} at 11:00. Since then
 * {@code b} has a new value in the memtable. A search for keys that were due by 10:00 finds {@code a} and {@code b} in
 * the index, drops {@code b} because of the memtable, and reads only the state of {@code a}.
 */
@NullMarked
package dev.gramme.storage.partition.due;

import org.jspecify.annotations.NullMarked;
