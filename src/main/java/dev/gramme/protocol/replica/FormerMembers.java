package dev.gramme.protocol.replica;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.HybridLogicalClock;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The last dots of nodes that have left the ring. Nobody can ask these nodes any more, and a background delete must
 * know that their versions are older than itself. Once they are older than clocks can differ, their times say so too.
 */
final class FormerMembers {
    private static final long REMEMBERED_NANOS = TimeUnit.MILLISECONDS.toNanos(HybridLogicalClock.MAX_DRIFT_MILLIS);

    private record Farewell(CausalContext last, long atNanos) {}

    private final SortedMap<NodeId, Farewell> farewells = new TreeMap<>();

    void left(NodeId node, CausalContext last, long nowNanos) {
        Farewell before = farewells.get(node);
        farewells.put(node, new Farewell(before == null ? last : last.join(before.last), nowNanos));
    }

    CausalContext lastDots(long nowNanos) {
        Collection<Farewell> all = farewells.values();
        all.removeIf(farewell -> nowNanos - farewell.atNanos > REMEMBERED_NANOS);
        return all.stream().map(Farewell::last).reduce(CausalContext.EMPTY, CausalContext::join);
    }
}
