/**
 * The decisions of {@code gramme watch}, which delivers a change stream to an output, a command or an HTTP handler.
 *
 * <p>Every event is delivered at least once. {@link Watcher} saves a position only after the events before it were
 * handled, and {@link ShardReader} takes an incomplete answer neither for an empty page nor for the end of a shard.
 *
 * <p>Only the user can skip an event, and the command suggests that only if the handler has refused this very event.
 * {@link BatchDelivery} finds it by halving a failed batch, as AWS Lambda does with {@code BisectBatchOnFunctionError}.
 * The positions in any advice pass over no other event that the stream still has.
 *
 * <p>For example, a handler refuses every batch that contains the event e3. The batch e1 to e4 fails, so e1 and e2 are
 * posted, and the position after e2 is saved. The batch of e3 and e4 fails too, and e3 is then retried alone until the
 * time is up. The command stops, and names the position after e3, with which the user can skip it.
 */
@NullMarked
package dev.gramme.protocol.watch;

import org.jspecify.annotations.NullMarked;
