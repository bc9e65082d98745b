package dev.gramme.protocol.replica;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.HybridLogicalClock;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the <i>last dots</i> that nodes have announced as they left the ring: a context that covers all their
 * writes so far. A background delete asks all members for theirs, to spare the versions that are written while it runs.
 * Former members can't be asked, so {@link ListResponder} answers for them from here.
 *
 * <p>An entry is needed only for as long as clocks can differ. After that, the timestamps of the node's versions show
 * that they are older than the delete.
 */
final class FormerMembers {
    private static final long REMEMBERED_NANOS = TimeUnit.MILLISECONDS.toNanos(HybridLogicalClock.MAX_DRIFT_MILLIS);

    private record LastContext(CausalContext last, long atNanos) {}

    private final SortedMap<NodeId, LastContext> lastContexts = new TreeMap<>();

    void left(NodeId node, CausalContext last, long nowNanos) {
        LastContext before = lastContexts.get(node);
        // A node announces its dots each time that it gives up an actor, so keep those of its earlier actors too.
        lastContexts.put(node, new LastContext(before == null ? last : last.join(before.last), nowNanos));
    }

    CausalContext lastDots(long nowNanos) {
        Collection<LastContext> all = lastContexts.values();
        all.removeIf(last -> nowNanos - last.atNanos > REMEMBERED_NANOS);
        return all.stream().map(LastContext::last).reduce(CausalContext.EMPTY, CausalContext::join);
    }
}
