/**
 * The configuration that all parts of the storage read: {@link StorageSettings}, the shares of the heap
 * ({@link StorageMemory}), and when a write is acknowledged ({@link Durability}). The steps of backpressure are
 * declared together here, so that the commit log and the checkpoints agree on their order.
 *
 * <p>For example, when writes arrive faster than they can be flushed, a checkpoint begins at 2.5 log segments' worth of
 * pending changes. At 3.25 it stops giving way to clients, and only at 4 does the log pause.
 */
@NullMarked
package dev.gramme.storage.settings;

import org.jspecify.annotations.NullMarked;
