package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Finds the nodes that a put has turned to after its first requests. The owners are normally asked together and share
 * one timeout. An owner has a timeout of its own if the put passed it over at first, for example as a suspect, or asks
 * it again as a fallback during a ring change.
 */
final class LaterAttempts {
    /** A put's first request to each node has the id of the put. */
    private record Put(NodeId coordinator, long id) {}

    private record Request(Put put, NodeId to) {}

    /** @param ageNanos how long the put had run when it turned to the node */
    private record Turn(NodeId coordinator, NodeId to, long ageNanos) {}

    private final Map<Put, Long> firstOfPutNanos = new HashMap<>();
    private final Map<Request, Message.ReplicaPut> requests = new HashMap<>();
    private final List<Turn> turns = new ArrayList<>();

    void sent(NodeId from, NodeId to, Message.ReplicaPut message, long nowNanos) {
        Put put = new Put(from, message.id());
        long firstNanos = firstOfPutNanos.computeIfAbsent(
                put, first -> beganNanos(from, to, message).orElse(nowNanos));
        if (requests.putIfAbsent(new Request(put, to), message) == null && nowNanos > firstNanos) {
            turns.add(new Turn(from, to, nowNanos - firstNanos));
        }
    }

    /**
     * A further request to a node has a new id, but the same state as the put's first request to it, unless that was a
     * delta. Returns when that put began, if the message is such a request to a fallback.
     */
    private OptionalLong beganNanos(NodeId from, NodeId to, Message.ReplicaPut message) {
        if (message.hintFor() == null || to.equals(message.hintFor())) {
            return OptionalLong.empty();
        }
        return requests.entrySet().stream()
                .filter(each -> each.getKey().put.coordinator.equals(from)
                        && each.getKey().to.equals(to))
                .filter(each -> each.getValue().delta() != null
                        || each.getValue().state().equals(message.state()))
                .mapToLong(each -> Objects.requireNonNull(firstOfPutNanos.get(each.getKey().put)))
                .min();
    }

    /**
     * Returns how long a put of this coordinator had run when it last turned to a further node; 0 if none did. If that
     * node was silent too, the put could turn to the next only after one more timeout, which counts as well.
     */
    long longestWaitNanos(NodeId coordinator, Predicate<NodeId> isSilent, long timeoutNanos) {
        return turns.stream()
                .filter(turn -> turn.coordinator.equals(coordinator))
                .mapToLong(turn -> turn.ageNanos + (isSilent.test(turn.to) ? timeoutNanos : 0))
                .max()
                .orElse(0);
    }

    boolean includes(NodeId node) {
        return turns.stream().anyMatch(turn -> turn.to.equals(node));
    }
}
