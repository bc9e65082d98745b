package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import java.util.List;

/**
 * A message about one {@link Shard} of a bucket's change stream. Each shard has a <i>publisher</i>, the node that
 * appends its events in batches called <i>pages</i>. The loops' data planes handle only {@link Flush} and {@link Pace}.
 * A node sends these messages to itself too.
 */
public sealed interface ShardMessage extends Message {
    Shard shard();

    /**
     * Tells the shard's publisher that these keys have changed. It answers with a {@link Message.ReplicaPutReply} once
     * they are in pages.
     */
    record Changed(long id, Shard shard, List<Key> keys) implements ShardMessage {}

    /** Asks the shard's publisher for one {@link Published}, as soon as there is a page after this one. */
    record Watch(Shard shard, long page) implements ShardMessage {}

    /** Tells a node with waiting readers to read the shard's head. */
    record Published(Shard shard) implements ShardMessage {}

    /**
     * Asks each data plane of a node for a {@link Flushed}, once the changes that it still has to report to the shard's
     * publisher (its <i>notices</i>) are in pages.
     *
     * @param ring the latest version of the ring that the sender knows
     */
    record Flush(long id, Shard shard, long ring) implements ShardMessage {}

    /**
     * The answer of one of a node's planes.
     *
     * @param isComplete false if it may have lost notices, or knows of owners that were not asked
     */
    record Flushed(long id, Shard shard, int loop, int loops, boolean isComplete) implements ShardMessage {}

    /**
     * Tells each data plane that the publisher of a history is behind.
     *
     * @param published how many changes its last page had
     * @param millis for how long writers are slowed down, unless another message follows; 0 to end that
     */
    record Pace(Shard shard, int published, int millis) implements ShardMessage {}
}
