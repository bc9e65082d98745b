package dev.gramme.protocol.watch;

import java.util.List;

/** The result of a read of one shard. */
public sealed interface ShardRead {
    /** The events, possibly none, and the position for the next read. */
    record Events(List<StreamEvent> events, String next) implements ShardRead {}

    /** The stream was turned off, and the shard has no further events. */
    record Ended(String reason) implements ShardRead {}

    /** The position has expired or was lost, or its stream no longer exists. */
    record Gone(String reason) implements ShardRead {}
}
