package dev.gramme.protocol.core;

import dev.gramme.model.version.Now;

/**
 * The input of a state machine besides the event: the cluster as its loop knows it, the time, and a collector for
 * effects.
 */
public record EventContext(ClusterState cluster, Now now, Effects out) {
    public static final long NANOS_PER_MILLI = 1_000_000;

    public long nanos() {
        return now.nanos();
    }

    public long nanosIn(long millis) {
        return now.nanos() + millis * NANOS_PER_MILLI;
    }
}
