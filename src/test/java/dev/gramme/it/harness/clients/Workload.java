package dev.gramme.it.harness.clients;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/** One kind of client, whose steps {@link Workloads} starts at a fixed rate. */
public interface Workload {
    /** Returns the time between the beginnings of two steps. A slow step does not delay the next one. */
    Duration gap();

    /** Sets its buckets up, before the first step. */
    default void prepare() {}

    /** Sends a few requests, as one client. Several steps run at once. Any exception is a violation. */
    void step(Random random);

    /** Waits for what the cluster still does in the background, after all faults and steps have ended. */
    default void settle() {}

    /** Reads what is left, after all workloads have settled. */
    default void finish() {}

    /** Returns what checks of its own have found. */
    default List<String> violations() {
        return List.of();
    }
}
