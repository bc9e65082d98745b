package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers which replicas have lately answered that they hold a partition that is
 * {@linkplain dev.gramme.protocol.core.replica.IncompletePartitions incomplete}, for example after the loss of a disk.
 * Such answers do not count towards R, so for one second reads ask these replicas after all other owners.
 */
public final class IncompleteReplicas {
    static final int REMEMBERED_MILLIS = 1_000;
    /** At this size the table is cleared. The next answers of incomplete replicas fill it again. */
    private static final int MAX_REMEMBERED = 65_536;

    private record Replica(NodeId node, int partition) {}

    private final Map<Replica, Long> reportedNanos = new HashMap<>();

    public void add(NodeId node, int partition, long nowNanos) {
        if (reportedNanos.size() >= MAX_REMEMBERED) {
            reportedNanos.clear();
        }
        reportedNanos.put(new Replica(node, partition), nowNanos);
    }

    /** Moves incomplete owners behind all other owners. They stay before nodes that own nothing of the partition. */
    public List<NodeId> moveBack(List<NodeId> nodes, ClusterState cluster, int partition, long nowNanos) {
        if (reportedNanos.isEmpty()) {
            return nodes;
        }
        List<NodeId> sorted = new ArrayList<>(nodes.size());
        List<NodeId> incomplete = new ArrayList<>();
        List<NodeId> others = new ArrayList<>();
        for (NodeId node : nodes) {
            if (!cluster.owns(node, partition)) {
                others.add(node);
            } else if (isIncomplete(new Replica(node, partition), nowNanos)) {
                incomplete.add(node);
            } else {
                sorted.add(node);
            }
        }
        sorted.addAll(incomplete);
        sorted.addAll(others);
        return sorted;
    }

    private boolean isIncomplete(Replica replica, long nowNanos) {
        Long reported = reportedNanos.get(replica);
        if (reported == null) {
            return false;
        }
        if (nowNanos - reported < REMEMBERED_MILLIS * EventContext.NANOS_PER_MILLI) {
            return true;
        }
        // Ask it in its usual place again: only a further answer can show that it has been rebuilt.
        reportedNanos.remove(replica);
        return false;
    }
}
