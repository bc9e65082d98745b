package dev.gramme.protocol.replica;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which dots a replica has minted in this run, that is, since the process started. For each actor these are
 * all from its first counter on.
 *
 * <p>A node that learns that its disk is older than a tombstone purge must set its data aside. It may keep the versions
 * with these dots, because they can't stem from the old disk.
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
