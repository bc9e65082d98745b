package dev.gramme.protocol.watch;

import java.util.List;

/** The result of a read of one shard. */
public sealed interface ShardRead {
    /**
     * The events, possibly none, and the position for the next read. Even an empty page may move the position, past
     * writes that have no event, so it is saved too.
     */
    record Events(List<StreamEvent> events, String next) implements ShardRead {}

    /** The stream was turned off, and the shard has no further events. Nothing is lost, and the other shards go on. */
    record Ended(String reason) implements ShardRead {}

    /**
     * The position has expired or was lost, or its stream no longer exists. Events may be missing, so the command stops
     * and says where to continue, instead of skipping them unnoticed.
     */
    record Gone(String reason) implements ShardRead {}
}
