package dev.gramme.protocol.replica;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The dots that a replica has minted in this run: for each actor, all from its first counter on. No copy of the disk
 * from before this run contains them. That includes the copy of a cleanly closed directory, whose actors go on. So
 * whatever else this node has lost, it has not lost these versions.
 */
final class CurrentRunDots {
    private final SortedMap<Long, Long> firstCounters = new TreeMap<>();
    private @Nullable Dot last;

    void minted(Dot dot) {
        Invariants.check(last == null || last.actor() != dot.actor() || last.compareTo(dot) < 0, "counters only rise");
        last = dot;
        firstCounters.putIfAbsent(dot.actor(), dot.counter());
    }

    boolean contains(Dot dot) {
        Long first = firstCounters.get(dot.actor());
        return first != null && dot.counter() >= first;
    }

    boolean isEmpty() {
        return firstCounters.isEmpty();
    }
}
