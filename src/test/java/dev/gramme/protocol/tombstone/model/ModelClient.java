package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A client. It remembers the last answer for each key: the context, and the writes that the answer really stood for.
 */
final class ModelClient {
    /** @param writes numbers of all writes in the answer, and of those that their writers had seen */
    record Seen(CausalContext context, BitSet writes) {
        static final Seen NOTHING = new Seen(CausalContext.EMPTY, new BitSet());
    }

    private final ModelHistory history;
    private final SortedMap<Integer, Seen> seen = new TreeMap<>();

    ModelClient(ModelHistory history) {
        this.history = history;
    }

    void saw(int key, VersionSet state) {
        seen.put(key, new Seen(state.context(), history.seenIn(state)));
    }

    Seen of(int key) {
        return seen.getOrDefault(key, Seen.NOTHING);
    }
}
