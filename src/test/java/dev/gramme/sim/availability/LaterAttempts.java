package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the nodes that a put has turned to after its first requests. The owners are normally asked together and share
 * one timeout. An owner has a timeout of its own if the put passed it over at first, for example as a suspect, or asks
 * it again as a fallback during a ring change.
 */
final class LaterAttempts {
    /** A put's first request to each node has the id of the put. */
    private record Put(NodeId coordinator, long id) {}

    private record Request(Put put, NodeId to) {}

    private final Map<NodeId, Long> firstOfCoordinatorNanos = new HashMap<>();
    private final Map<Put, Long> firstOfPutNanos = new HashMap<>();
    private final Set<Request> requests = new HashSet<>();
    private final Set<NodeId> nodes = new HashSet<>();

    void sent(NodeId from, NodeId to, Message.ReplicaPut message, long nowNanos) {
        Put put = new Put(from, message.id());
        firstOfCoordinatorNanos.putIfAbsent(from, nowNanos);
        firstOfPutNanos.putIfAbsent(put, nowNanos);
        // A further request to a node has a new id, so a hint can only be matched to its coordinator.
        boolean isFallback = message.hintFor() != null && !to.equals(message.hintFor());
        long firstNanos = isFallback
                ? firstOfCoordinatorNanos.getOrDefault(from, nowNanos)
                : firstOfPutNanos.getOrDefault(put, nowNanos);
        if (requests.add(new Request(put, to)) && nowNanos > firstNanos) {
            nodes.add(to);
        }
    }

    boolean includes(NodeId node) {
        return nodes.contains(node);
    }
}
