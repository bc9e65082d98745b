/**
 * The ports through which state machines use this node's own data, without a message and without depending on the
 * package {@code protocol.replica}. The coordinator uses {@link LocalReplica}, and background work uses
 * {@link OwnedStates} and {@link HintedStates}. {@link IncompletePartitions} says where some data may have been lost.
 *
 * <p>For example, n1 coordinates a put of a key that it owns. It writes through its {@link LocalReplica}, and the new
 * version is visible at once. The {@link WriteResult} identifies the write to the commit log, so that n1 can count
 * itself towards W once that is durable.
 */
@NullMarked
package dev.gramme.protocol.core.replica;

import org.jspecify.annotations.NullMarked;
