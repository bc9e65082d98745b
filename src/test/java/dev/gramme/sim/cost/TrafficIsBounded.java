package dev.gramme.sim.cost;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import java.util.List;

/**
 * Checks that the bytes which all nodes send, and those which they write to their logs, stay within a multiple of the
 * volume: what clients have sent and received, and what faults have destroyed or moved.
 */
final class TrafficIsBounded {
    /** Gossip, exchanges that find nothing, and the bystander. */
    static final long IDLE_BYTES_PER_SECOND = 48 << 10;

    private final SimCluster cluster;
    private final long beganNanos;
    private final long sentBefore;

    TrafficIsBounded(SimCluster cluster) {
        this.cluster = cluster;
        this.beganNanos = cluster.timeline().nowNanos();
        this.sentBefore = cluster.network().sentBytes();
    }

    long sentBytes() {
        return cluster.network().sentBytes() - sentBefore;
    }

    long writtenBytes() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.disk().writtenBytes())
                .sum();
    }

    List<String> findings(long volumeBytes, int multiple) {
        long seconds = 1 + (cluster.timeline().nowNanos() - beganNanos) / Timeline.SECOND;
        long allowed = multiple * volumeBytes + seconds * IDLE_BYTES_PER_SECOND;
        return Math.max(sentBytes(), writtenBytes()) <= allowed
                ? List.of()
                : List.of(sentBytes() + " bytes were sent and " + writtenBytes() + " written, but only " + allowed
                        + " each are allowed");
    }
}
