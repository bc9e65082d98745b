package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.network.SimNetwork;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds the nodes that have left several forwarded puts unanswered. A further put whose coordinator is silent passes
 * such a node over, even if it is healthy by now ({@code hedging.md}). The protocol's limits are repeated here on
 * purpose.
 */
public final class ForwardBacklogs {
    private static final int OVERDUE_PUTS = 4;
    private static final long OVERDUE_NANOS = 400 * Timeline.MILLI;

    /** A timely reply's way back, or a late timer. */
    private static final long SLACK_NANOS = 50 * Timeline.MILLI;

    /** Longer than any watched request takes. */
    private static final long MEMORY_NANOS = 60 * Timeline.SECOND;

    private record Link(NodeId from, NodeId to) {}

    /** @param endNanos when the sender has its answer, or gives up */
    private record Forward(long sentNanos, long endNanos) {
        Forward endedBy(long nanos) {
            return new Forward(sentNanos, Math.min(endNanos, nanos));
        }

        boolean wasOverdue(long sinceNanos, long nowNanos) {
            return Math.max(sentNanos + OVERDUE_NANOS, sinceNanos) <= Math.min(endNanos + SLACK_NANOS, nowNanos);
        }
    }

    /** By the id of the message, the oldest first. */
    private final Map<Link, LinkedHashMap<Long, Forward>> forwards = new HashMap<>();

    public void sent(NodeId from, NodeId to, Message message, long lateMillis, long nowNanos) {
        if (message instanceof Message.CoordinatePut put && !Bucket.isStrong(put.key())) {
            LinkedHashMap<Long, Forward> known = on(from, to);
            long timeoutNanos = put.command().options().timeoutMillis() * Timeline.MILLI;
            known.putIfAbsent(put.id(), new Forward(nowNanos, nowNanos + timeoutNanos));
            while (known.firstEntry().getValue().endNanos() < nowNanos - MEMORY_NANOS) {
                known.pollFirstEntry();
            }
        } else if (message instanceof Message.KeyReply reply
                && !(reply instanceof Message.Progress)
                && lateMillis != SimNetwork.Observer.LOST) {
            long arrivalNanos = nowNanos + lateMillis * Timeline.MILLI;
            on(to, from).computeIfPresent(reply.id(), (id, forward) -> forward.endedBy(arrivalNanos));
        }
    }

    /** Whether enough of the puts that one node has forwarded to the other were overdue during this period. */
    boolean hadBacklog(NodeId from, NodeId to, long sinceNanos, long nowNanos) {
        long overdue = on(from, to).values().stream()
                .filter(forward -> forward.wasOverdue(sinceNanos, nowNanos))
                .count();
        return overdue >= OVERDUE_PUTS;
    }

    private LinkedHashMap<Long, Forward> on(NodeId from, NodeId to) {
        return forwards.computeIfAbsent(new Link(from, to), first -> new LinkedHashMap<>());
    }
}
