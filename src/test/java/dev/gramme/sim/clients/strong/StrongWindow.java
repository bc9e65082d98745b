package dev.gramme.sim.clients.strong;

import dev.gramme.model.version.Bytes;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.scenario.Feature;
import java.util.HashSet;
import java.util.Set;

/** Keeps a client's retries within the memory of strong keys, and makes some forwarded writes arrive beyond it. */
final class StrongWindow {
    private static final double LATE_SHARE = 0.1;

    private final SimCluster cluster;
    private final Randomness random;
    private final boolean isShort;
    private final Set<String> late = new HashSet<>();

    StrongWindow(SimCluster cluster, String client) {
        this.cluster = cluster;
        this.random = cluster.random().fork(client + " late forwards");
        this.isShort = cluster.scenario().has(Feature.SHORT_MEMORIES);
    }

    /**
     * Returns for how long attempts may begin. Each gets a date of its own, from which it may be applied for the whole
     * window less the allowed skew. So retries may use only that part of the allowance which the clocks leave.
     */
    long retryNanos(long usualNanos) {
        return isShort
                ? Math.min(usualNanos, cluster.limits().retryWindow().skewMillis() / 2 * Timeline.MILLI)
                : usualNanos;
    }

    /** Draws whether the write's first forwarded duplicate is late. Its name must be its idempotency key. */
    void begin(StrongOperation write) {
        if (isShort && random.chance(LATE_SHARE)) {
            long memoryNanos = cluster.limits().retryWindow().strongSeconds() * Timeline.SECOND;
            late.add(write.name());
            cluster.network()
                    .lateForwards()
                    .delay(Bytes.utf8(write.name()), random.between(memoryNanos / 2, 2 * memoryNanos));
        }
    }

    boolean isLate(StrongOperation write) {
        return late.contains(write.name());
    }
}
