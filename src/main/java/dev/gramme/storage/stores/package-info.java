/**
 * Joins the node's two stores, that of the keys it owns and that of its hints ({@link StateAndHintStores}), and applies
 * mutations to them. New writes and the {@linkplain LogReplay replay} of the commit log go through the same
 * {@link MutationApplier}, so a mutation means the same before and after a crash.
 *
 * <p>For example, n1 stores a key of partition 7 and a hint for n3, and crashes before the next checkpoint. At its
 * start it reads the metadata files ({@link StartFiles}), and replays both mutations into memory. It skips a mutation
 * if the checkpoint file says that its data file no longer needs that log segment.
 */
@NullMarked
package dev.gramme.storage.stores;

import org.jspecify.annotations.NullMarked;
