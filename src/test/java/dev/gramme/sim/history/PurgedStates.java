package dev.gramme.sim.history;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The states that owners have purged. The other checkers accept that their versions, and all that those had replaced,
 * are gone.
 */
public final class PurgedStates {
    private record PurgedState(VersionSet state, long atNanos) {}

    private final SortedMap<Key, List<PurgedState>> byKey = new TreeMap<>();
    private final List<String> findings = new ArrayList<>();

    /** Records that an owner purges this state, and reports it if the state has a live value. */
    public void record(Key key, VersionSet state, long wallMillis, long nowNanos) {
        byKey.computeIfAbsent(key, k -> new ArrayList<>()).add(new PurgedState(state, nowNanos));
        for (Version version : state.siblings()) {
            long expiresMillis = version.content().expiresMillis();
            if (!version.content().tombstone() && (expiresMillis == 0 || expiresMillis > wallMillis)) {
                findings.add(key + " was purged with a live value: " + state + " at " + History.seconds(nowNanos));
            }
        }
    }

    public List<String> findings() {
        return findings;
    }

    /** Returns the siblings of all states of the key that were purged up to this time. */
    public List<Version> versions(Key key, long untilNanos) {
        return byKey.getOrDefault(key, List.of()).stream()
                .filter(purged -> purged.atNanos <= untilNanos)
                .flatMap(purged -> purged.state.siblings().stream())
                .toList();
    }

    /** Returns whether an owner has purged an expired value of the key at this time or later. */
    public boolean hasExpiredValueSince(Key key, long sinceNanos) {
        return byKey.getOrDefault(key, List.of()).stream()
                .filter(purged -> purged.atNanos >= sinceNanos)
                .flatMap(purged -> purged.state.values().stream())
                .anyMatch(value -> value.content().expiresMillis() != 0);
    }

    /** Returns the context of the first purged state that had seen this dot; empty if there is none. */
    public CausalContext firstCovering(Key key, Dot dot) {
        return byKey.getOrDefault(key, List.of()).stream()
                .map(purged -> purged.state.context())
                .filter(context -> context.covers(dot))
                .findFirst()
                .orElse(CausalContext.EMPTY);
    }

    /** Returns the joined contexts of all purged states of the key. */
    public CausalContext context(Key key) {
        CausalContext all = CausalContext.EMPTY;
        for (PurgedState purged : byKey.getOrDefault(key, List.of())) {
            all = all.join(purged.state.context());
        }
        return all;
    }
}
