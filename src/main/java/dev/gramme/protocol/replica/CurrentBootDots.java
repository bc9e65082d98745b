package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.VersionSet;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which dots this replica has minted since the process started. Counters only rise, so it is enough to keep
 * each actor's first counter of this boot.
 *
 * <p>A node may learn that its disk was restored to a time before a purge of tombstones. It must then set its data
 * aside, which could bring deleted values back. It may keep the versions with these dots, because they can't stem from
 * the old disk.
 */
final class CurrentBootDots {
    private final SortedMap<Long, Long> firstCounters = new TreeMap<>();
    private final MintedKeys keys = new MintedKeys();
    private final CurrentBootReplacements replacements = new CurrentBootReplacements(this::contains);
    private @Nullable Dot last;

    void minted(Dot dot) {
        Invariants.check(last == null || last.actor() != dot.actor() || last.compareTo(dot) < 0, "counters only rise");
        if (last == null || last.actor() != dot.actor()) {
            firstCounters.putIfAbsent(dot.actor(), dot.counter());
        }
        last = dot;
    }

    boolean contains(Dot dot) {
        Long first = firstCounters.get(dot.actor());
        return first != null && dot.counter() >= first;
    }

    MintedKeys keys() {
        return keys;
    }

    CurrentBootReplacements replacements() {
        return replacements;
    }

    /** Returns the versions of this boot in the key's state, with a context that covers what they have replaced. */
    VersionSet partOf(Key key, VersionSet state) {
        VersionSet own = state.restrictedTo(this::contains);
        CausalContext replaced = replacements.replacedIn(key);
        return replaced == null ? own : own.replacingOnly(replaced);
    }
}
