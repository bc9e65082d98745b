/**
 * The decisions of {@code gramme watch}, which delivers a change stream to an output, a command or an HTTP handler.
 *
 * <p>Every event is delivered at least once. {@link Watcher} saves a position only after the events before it were
 * handled, and {@link ShardReader} takes an incomplete answer neither for an empty page nor for the end of a shard.
 *
 * <p>Only the user can skip an event, and the command suggests that only if the handler has refused this very event.
 * {@link BatchDelivery} finds it by halving a failed batch, as AWS Lambda does with {@code BisectBatchOnFunctionError}.
 * The positions in any advice pass over no other event that the stream still has.
 */
@NullMarked
package dev.gramme.protocol.watch;

import org.jspecify.annotations.NullMarked;
