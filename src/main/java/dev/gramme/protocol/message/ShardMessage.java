package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * A message about one {@link Shard}. A node sends these messages to itself too.
 *
 * <p>A node that stores a write keeps a notice of it until the publisher has confirmed it ({@link Changed}). Nodes with
 * waiting readers {@link Watch} the shard.
 *
 * <p>Each data loop keeps its own notices, so {@link Flush} and {@link Pace} go to every loop of the receiver.
 */
public sealed interface ShardMessage extends Message {
    Shard shard();

    /**
     * Tells the shard's publisher that these keys have changed. It answers with a {@link Message.ReplicaPutReply} once
     * they are in pages.
     *
     * @param sinceMillis none of the keys was deleted or has expired before this time; 0 if unknown
     */
    record Changed(long id, Shard shard, List<Key> keys, long sinceMillis) implements ShardMessage {
        public Changed(long id, Shard shard, List<Key> keys) {
            this(id, shard, keys, /* sinceMillis= */ 0);
        }
    }

    /** Asks the shard's publisher for one {@link Published}, as soon as there is a page after this one. */
    record Watch(Shard shard, long page) implements ShardMessage {}

    /** Tells a node with waiting readers that there is a new page, which it then reads itself. */
    record Published(Shard shard) implements ShardMessage {}

    /**
     * Asks each loop of a node for a {@link Flushed}, once its notices for the shard are in pages. The sender uses this
     * to wait until all writes so far are published.
     *
     * @param ring the latest version of the ring that the sender knows
     * @param absent the members for which the sender does not wait; empty for {@link Stage#NOTICES}
     */
    record Flush(long id, Shard shard, long ring, Stage stage, List<NodeId> absent) implements ShardMessage {
        /** The work that a loop finishes before it looks for notices. An ended stream of keys needs the last two. */
        public enum Stage {
            /** Nothing. */
            NOTICES,
            /** The delivery of its hints for the members that are not absent. */
            HINTS,
            /** An exchange with each other owner that is not absent. */
            REPAIRS
        }

        public Flush(long id, Shard shard, long ring) {
            this(id, shard, ring, Stage.NOTICES, List.of());
        }
    }

    /**
     * The answer of loop number {@code loop}, of the {@code loops} that the node has.
     *
     * @param isComplete false if it may have lost notices, or knows of owners that were not asked
     */
    record Flushed(long id, Shard shard, int loop, int loops, boolean isComplete) implements ShardMessage {}

    /**
     * Slows down a bucket's writers, because the publisher of its history is behind.
     *
     * @param published how many changes its last page had. The receiver admits further writes in proportion to that
     * @param millis for how long writers are slowed down, unless another message follows; 0 to end that
     */
    record Pace(Shard shard, int published, int millis) implements ShardMessage {}
}
