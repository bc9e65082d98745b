package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.file.MemtableEntry;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateCacheTest {
    private static final int VALUE_BYTES = 10_000;
    private static final int CAPACITY = 20;

    private final StateCache cache = new StateCache(CAPACITY * (VALUE_BYTES + 600L), 4);

    @Test
    void a_forgotten_partition_has_only_what_was_put_since() {
        put(1, "a", 1);
        put(2, "b", 2);
        put(1, "c", 3);
        cache.forget(1);
        assertThat(cache.get(1, key("c"))).isNull();
        VersionSet later = put(1, "d", 4);
        assertThat(cache.contains(1, key("a"))).isFalse();
        assertThat(cache.get(2, key("b"))).isNotNull();
        assertThat(cache.get(1, key("d")).state()).isEqualTo(later);
    }

    @Test
    void a_key_is_absent_until_it_is_put_and_unknown_once_it_is_removed() {
        cache.setAbsent(key("a"));
        assertThat(cache.get(1, key("a")).digest()).isZero();
        put(1, "a", 1);
        assertThat(cache.get(1, key("a")).digest()).isNotZero();
        cache.remove(1, key("a"));
        assertThat(cache.get(1, key("a"))).isNull();
    }

    @Test
    void new_entries_replace_old_ones_of_any_partition_within_the_capacity() {
        IntStream.range(0, CAPACITY).forEach(i -> put(3, "old" + i, 1));
        assertThat(held(3, "old")).isEqualTo(CAPACITY);
        IntStream.range(0, 200).forEach(i -> put(1, "new" + i, 1));
        assertThat(held(3, "old")).isZero();
        assertThat(held(1, "new")).isBetween(CAPACITY - 1L, CAPACITY + 1L);
    }

    @Test
    void a_very_large_state_evicts_only_the_earlier_one_of_its_key() {
        put(1, "other", 1);
        put(1, "a", 1);
        VersionSet large = state(2, "x".repeat(CAPACITY * VALUE_BYTES));
        cache.put(1, key("a"), large, MemtableEntry.of(large));
        assertThat(cache.get(1, key("a"))).isNull();
        assertThat(cache.get(1, key("other"))).isNotNull();
    }

    @Test
    void a_recent_state_is_not_decoded_again_and_does_not_survive_a_collection() {
        VersionSet stored = put(1, "hot", 1);
        StateCache.Decoded decoded = cache.get(1, key("hot"));
        put(1, "other", 1);
        assertThat(cache.get(1, key("hot"))).isSameAs(decoded);

        WeakReference<StateCache.Decoded> watched = new WeakReference<>(decoded);
        decoded = null;
        put(1, "other", 2);
        System.gc();

        assertThat(watched.get()).isNull();
        assertThat(cache.get(1, key("hot")).state()).isEqualTo(stored);
    }

    @Test
    void no_outdated_state_is_returned_while_keys_share_slots() {
        Random random = new Random(1);
        Map<String, VersionSet> latest = new HashMap<>();
        int hits = 0;
        for (int step = 1; step < 20_000; step++) {
            String name = "k" + random.nextInt(600);
            StateCache.Decoded found = cache.get(1, key(name));
            if (found != null) {
                assertThat(found.state()).isEqualTo(latest.get(name));
                hits++;
            }
            if (step % 3_000 == 0) {
                cache.forget(1);
                latest.clear();
            } else if (random.nextInt(4) == 0) {
                cache.remove(1, key(name));
                latest.remove(name);
            } else {
                latest.put(name, put(1, name, step));
            }
        }
        assertThat(hits).isPositive();
    }

    private long held(int partition, String prefix) {
        cache.forget(0); // Also drops all decoded states, which do not count towards the capacity.
        return IntStream.range(0, 200)
                .filter(i -> cache.contains(partition, key(prefix + i)))
                .count();
    }

    private VersionSet put(int partition, String name, int counter) {
        VersionSet state = state(counter, "x".repeat(VALUE_BYTES));
        cache.put(partition, key(name), state, MemtableEntry.of(state));
        return state;
    }

    private static Key key(String name) {
        return Key.of("b", name);
    }
}
