package dev.gramme.sim.history;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.sim.engine.SimClock;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The errors of the times from which nodes counted times to live. They differ from what a client saw if the node was
 * in doubt about the time, or corrected it while the request waited.
 */
public final class Datings {
    private final Map<NodeId, NavigableMap<Long, Long>> aheadMillis = new HashMap<>();

    public void record(NodeId node, long nanos, SimClock clock) {
        Now now = clock.now();
        aheadMillis
                .computeIfAbsent(node, first -> new TreeMap<>())
                .put(nanos, clock.aheadMillis() + now.latestMillis() - now.wallMillis());
    }

    /** Returns the errors with which the attempt may have been dated, up to {@code untilNanos}. */
    public LongStream aheadMillis(Write.Attempt attempt, long untilNanos) {
        Map<Long, Long> during = aheadMillis
                .getOrDefault(attempt.asked(), Collections.emptyNavigableMap())
                .subMap(attempt.invokedNanos(), true, untilNanos, true);
        return LongStream.concat(
                LongStream.of(attempt.aheadMillis()), during.values().stream().mapToLong(Long::longValue));
    }
}
