package dev.gramme.sim.cost;

import dev.gramme.sim.cluster.SimCluster;
import java.util.List;

/**
 * Checks that soon after clients and faults have stopped, no work is left and the nodes send and write next to nothing.
 */
final class ClusterBecomesQuiet {
    private static final int LIMIT_SECONDS = 90;

    /** Longer than the longest pause between two retries, and than that between two exchanges. */
    private static final int QUIET_SECONDS = 12;

    private final SimCluster cluster;
    private final TrafficIsBounded traffic;
    private int busySeconds;

    ClusterBecomesQuiet(SimCluster cluster, TrafficIsBounded traffic) {
        this.cluster = cluster;
        this.traffic = traffic;
    }

    /** @param passSecond runs the cluster for a second */
    List<String> await(Runnable passSecond) {
        for (int seconds = 1; seconds <= busySeconds + QUIET_SECONDS; seconds++) {
            long before = traffic.sentBytes() + traffic.writtenBytes();
            passSecond.run();
            long bytes = traffic.sentBytes() + traffic.writtenBytes() - before;
            if (bytes > 2 * TrafficIsBounded.IDLE_BYTES_PER_SECOND || isWorkLeft()) {
                busySeconds = seconds;
            }
            if (busySeconds > LIMIT_SECONDS) {
                return List.of("after " + seconds + " s, the nodes still move " + bytes + " bytes a second"
                        + (isWorkLeft() ? ", and work is left" : ""));
            }
        }
        return List.of();
    }

    private boolean isWorkLeft() {
        return !cluster.isFullyReplicated()
                || cluster.serving().stream()
                        .anyMatch(process -> process.topology().target() != null)
                || cluster.nodes().stream()
                        .anyMatch(node -> node.disk().visible().pendingUpdateCount() > 0);
    }

    int busySeconds() {
        return busySeconds;
    }
}
