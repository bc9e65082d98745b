/**
 * The searches for keys whose time has come: old tombstones, expired values and expired items of tables. They read an
 * index of {@linkplain dev.gramme.storage.run.Deadlines deadlines} in the partition's file, and let the memtable
 * override it. They see both only through {@link SearchedPartition}, so the simulator runs them too.
 */
@NullMarked
package dev.gramme.storage.due;

import org.jspecify.annotations.NullMarked;
