package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The names under which nodes that are no peers have just called with another cluster key. Thread-safe. */
final class WrongKeyCallers {
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The names are not authenticated, so anybody can invent them. */
    private static final int MAX_CALLERS = 16;

    private final Map<NodeId, Long> calledNanos = new HashMap<>();

    synchronized void called(NodeId name, long nowNanos) {
        if (calledNanos.containsKey(name) || recent(nowNanos).size() < MAX_CALLERS) {
            calledNanos.put(name, nowNanos);
        }
    }

    synchronized Set<NodeId> recent(long nowNanos) {
        calledNanos.values().removeIf(nanos -> nowNanos - nanos > REMEMBERED_NANOS);
        return Set.copyOf(calledNanos.keySet());
    }
}
