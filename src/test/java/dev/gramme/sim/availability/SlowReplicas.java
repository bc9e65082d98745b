package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.SimNetwork;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the coordinators whose replicas have been slow lately. Their puts wait longer for a silent node before they
 * turn to a fallback ({@code hedging.md}). The protocol's limits are repeated here on purpose.
 */
public final class SlowReplicas {
    private static final int OVERDUE_WRITES = 4;
    private static final long TIMEOUT_NANOS = 400 * Timeline.MILLI;
    private static final int USUAL_LATENCIES_PER_TIMEOUT = 6;

    /** For this long before a request, a slow write may still affect the mean or be part of a backlog. */
    private static final long RECENT_NANOS = 10 * Timeline.SECOND;

    /** Longer than any watched request takes. */
    private static final long MEMORY_NANOS = 60 * Timeline.SECOND;

    private static final long UNANSWERED = Long.MAX_VALUE;

    private record Link(NodeId from, NodeId to) {}

    private record Write(long sentNanos, long roundTripNanos) {
        Write answeredBy(long nanos) {
            return new Write(sentNanos, Math.min(roundTripNanos, nanos - sentNanos));
        }
    }

    /** By the id of the message, the oldest first. */
    private final Map<Link, LinkedHashMap<Long, Write>> writes = new HashMap<>();

    public void sent(NodeId from, NodeId to, Message message, long lateMillis, long nowNanos) {
        if (message instanceof Message.ReplicaPut put) {
            LinkedHashMap<Long, Write> known = on(from, to);
            known.putIfAbsent(put.id(), new Write(nowNanos, UNANSWERED));
            while (known.firstEntry().getValue().sentNanos() < nowNanos - MEMORY_NANOS) {
                known.pollFirstEntry();
            }
        } else if (message instanceof Message.KeyReply reply
                && !(reply instanceof Message.Progress)
                && lateMillis != SimNetwork.Observer.LOST) {
            long arrivalNanos = nowNanos + lateMillis * Timeline.MILLI;
            on(to, from).computeIfPresent(reply.id(), (id, write) -> write.answeredBy(arrivalNanos));
        }
    }

    /** Whether a replica has answered so late that the coordinator's timeout may have grown. */
    boolean hasAnsweredLate(NodeId coordinator, NodeId replica, long farMillis, long beganNanos, long nowNanos) {
        long usualNanos = farMillis * Timeline.MILLI + TIMEOUT_NANOS / USUAL_LATENCIES_PER_TIMEOUT;
        Predicate<Write> isLate =
                write -> write.roundTripNanos > usualNanos && write.roundTripNanos <= nowNanos - write.sentNanos;
        return recent(coordinator, replica, beganNanos).stream().anyMatch(isLate);
    }

    /** Whether so many writes were overdue at a replica that it may have seemed just as slow as a silent node. */
    boolean hadBacklog(NodeId coordinator, NodeId replica, long beganNanos, long nowNanos) {
        long overdue = recent(coordinator, replica, beganNanos).stream()
                .filter(write -> Math.min(write.roundTripNanos, nowNanos - write.sentNanos) >= TIMEOUT_NANOS)
                .count();
        return overdue >= OVERDUE_WRITES;
    }

    private List<Write> recent(NodeId from, NodeId to, long beganNanos) {
        return on(from, to).values().stream()
                .filter(write -> write.sentNanos >= beganNanos - RECENT_NANOS)
                .toList();
    }

    private LinkedHashMap<Long, Write> on(NodeId from, NodeId to) {
        return writes.computeIfAbsent(new Link(from, to), first -> new LinkedHashMap<>());
    }
}
