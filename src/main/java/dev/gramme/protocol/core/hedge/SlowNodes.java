package dev.gramme.protocol.core.hedge;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import java.util.HashMap;
import java.util.Map;

/**
 * The nodes that requests ask last, which may include this one. A node becomes slow when it is overtaken twice in a
 * short time, since one hiccup is not worth moving its strong keys to other proposers. After its penalty, requests try
 * it again, and each relapse doubles the penalty.
 */
final class SlowNodes {
    static final int FIRST_PENALTY_MILLIS = 250;
    static final int MAX_PENALTY_MILLIS = 4_000;

    /** A node that is not overtaken for this long after its penalty starts afresh. */
    private static final long PROBATION_NANOS = 2_000 * EventContext.NANOS_PER_MILLI;

    private record Penalty(int millis, long endNanos) {}

    /** Used only for lookups. */
    private final Map<NodeId, Penalty> penalties = new HashMap<>();

    void overtaken(NodeId node, long nowNanos) {
        // One stall overtakes many requests. They are no relapses, and must not each double the penalty.
        if (contains(node, nowNanos)) {
            return;
        }
        Penalty last = penalties.get(node);
        // The first time that a node is overtaken, its penalty is 0, which only starts the probation.
        int millis = last != null && nowNanos - last.endNanos < PROBATION_NANOS
                ? Math.clamp(2L * last.millis, FIRST_PENALTY_MILLIS, MAX_PENALTY_MILLIS)
                : 0;
        penalties.put(node, new Penalty(millis, nowNanos + millis * EventContext.NANOS_PER_MILLI));
    }

    boolean contains(NodeId node, long nowNanos) {
        Penalty penalty = penalties.get(node);
        return penalty != null && nowNanos < penalty.endNanos;
    }
}
