package dev.gramme.protocol.core;

import dev.gramme.model.version.Now;

/**
 * The argument that a state machine gets with every event, in place of a clock, a network and global state. It is valid
 * for that event only.
 *
 * <p>The protocol is written as deterministic state machines, so that a simulator can run it. An <i>event</i> is a
 * message, a client's request, the end of a disk write or a timer tick.
 *
 * @param cluster the ring, the members and the buckets, as this loop knows them
 * @param now the time of the event
 * @param out collects what the state machine wants done: messages, writes and answers
 */
public record EventContext(ClusterState cluster, Now now, Effects out) {
    public static final long NANOS_PER_MILLI = 1_000_000;

    public long nanos() {
        return now.nanos();
    }

    public int knob(Knob knob) {
        return cluster.knobs().of(knob);
    }

    /** Returns the monotonic time {@code millis} from now, for a deadline or a timer. */
    public long nanosIn(long millis) {
        return now.nanos() + millis * NANOS_PER_MILLI;
    }

    /**
     * Returns the id for a coordinator's requests about a bucket. If that was deleted or dropped, the id shows that
     * this node knows it, or the other nodes would refuse the requests ({@link RetiredBuckets}).
     */
    public long nextId(String bucket) {
        return out.nextId(RequestOrigin.COORDINATOR) | RetiredBuckets.bitOf(bucket, cluster);
    }
}
