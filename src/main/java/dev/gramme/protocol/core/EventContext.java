package dev.gramme.protocol.core;

import dev.gramme.model.version.Now;

/**
 * The argument that a state machine gets with every event, in place of a clock, a network and global state. It is valid
 * for that event only.
 *
 * @param cluster the ring, the members and the buckets, as this loop knows them
 * @param now the time of the event
 * @param out collects the effects
 */
public record EventContext(ClusterState cluster, Now now, Effects out) {
    public static final long NANOS_PER_MILLI = 1_000_000;

    public long nanos() {
        return now.nanos();
    }

    /** Returns the monotonic time {@code millis} from now, for a deadline or a timer. */
    public long nanosIn(long millis) {
        return now.nanos() + millis * NANOS_PER_MILLI;
    }
}
