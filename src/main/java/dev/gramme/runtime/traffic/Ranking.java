package dev.gramme.runtime.traffic;

import dev.gramme.model.ring.Key;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A small table of the keys with the highest amount of something, such as the size of the value or the number of
 * siblings. When the table is full, a key with a higher amount replaces the lowest one. Not thread-safe.
 */
final class Ranking {
    static final int PLACES = 16;

    /** A key that is not seen again loses its place after this time. It may have changed without this node. */
    static final int KEPT_SECONDS = 60;

    private final @Nullable Key[] keys = new Key[PLACES];
    private final int[] hashes = new int[PLACES];
    private final long[] amounts = new long[PLACES];
    private final int[] ageSeconds = new int[PLACES];

    /** @param amount replaces the key's earlier one; 0 removes the key */
    void note(Key key, long amount) {
        int hash = key.hashCode();
        int lowest = 0;
        for (int place = 0; place < PLACES; place++) {
            if (hashes[place] == hash && keys[place] instanceof Key held && held.equals(key)) {
                set(place, key, amount);
                return;
            }
            lowest = amounts[place] < amounts[lowest] ? place : lowest;
        }
        if (amount > amounts[lowest]) {
            set(lowest, key, amount);
        }
    }

    private void set(int place, Key key, long amount) {
        keys[place] = key;
        hashes[place] = key.hashCode();
        amounts[place] = amount;
        ageSeconds[place] = 0;
    }

    void secondPassed() {
        for (int place = 0; place < PLACES; place++) {
            if (amounts[place] > 0 && ++ageSeconds[place] > KEPT_SECONDS) {
                amounts[place] = 0;
            }
        }
    }

    void addTo(Map<Target, Long> all) {
        for (int place = 0; place < PLACES; place++) {
            if (amounts[place] > 0 && keys[place] instanceof Key key && Target.of(key) instanceof Target target) {
                all.put(target, amounts[place]);
            }
        }
    }
}
