package dev.gramme.storage.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.storage.record.MemtableEntry;
import org.junit.jupiter.api.Test;

/** The cache forgets a whole partition without looking at its entries. */
class StateCacheTest {
    private static final int KEY_BYTES = 5;
    private static final int ENTRY_BYTES = entry(0).bytes;

    private final StateCache cache = new StateCache(4L * ENTRY_BYTES);

    @Test
    void entries_from_before_a_partition_was_forgotten_are_gone() {
        cache.put(key("a"), entry(1));
        cache.put(key("b"), entry(2));
        cache.forget(1);
        assertThat(cache.get(key("a"))).isNull();
        assertThat(cache.get(key("b"))).isNotNull();
    }

    @Test
    void entries_from_after_that_time_are_found() {
        cache.put(key("a"), entry(1));
        cache.forget(1);
        MemtableEntry later = entry(1);
        cache.put(key("a"), later);
        assertThat(cache.get(key("a"))).isSameAs(later);
    }

    @Test
    void forgotten_entries_make_room_for_new_ones() {
        for (int i = 0; i < 4; i++) {
            cache.put(key("old" + i), entry(1));
        }
        cache.forget(1);
        for (int i = 0; i < 4; i++) {
            cache.put(key("new" + i), entry(2));
        }
        for (int i = 0; i < 4; i++) {
            assertThat(cache.get(key("old" + i))).isNull();
            assertThat(cache.get(key("new" + i))).isNotNull();
        }
    }

    @Test
    void asking_for_a_forgotten_entry_frees_its_room() {
        cache.put(key("first"), entry(2));
        for (int i = 0; i < 3; i++) {
            cache.put(key("old" + i), entry(1));
        }
        cache.forget(1);
        assertThat(cache.get(key("old0"))).isNull();
        cache.put(key("new"), entry(2));
        assertThat(cache.get(key("first"))).isNotNull();
    }

    private static MemtableEntry entry(int partition) {
        return new MemtableEntry(partition, KEY_BYTES, null);
    }

    private static Key key(String name) {
        return Key.of("b", name);
    }
}
