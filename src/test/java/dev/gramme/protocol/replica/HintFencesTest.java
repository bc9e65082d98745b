package dev.gramme.protocol.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HintFencesTest {
    private static final Key KEY = Key.of("b", "k");

    private final HintFences hintFences = new HintFences();

    private void note(boolean first, PurgeFence fence) {
        hintFences.note(0, KEY, first, fence, (partition, key) -> true);
    }

    @Test
    void a_merged_hint_is_as_old_as_its_oldest_part() {
        note(true, PurgeFence.of(9));
        note(false, PurgeFence.of(7));
        note(false, PurgeFence.of(8));

        assertTrue(hintFences.isAtLeast(KEY, PurgeFence.of(7)));
        assertFalse(hintFences.isAtLeast(KEY, PurgeFence.of(8)));
    }

    @Test
    void the_age_of_a_hint_from_before_this_boot_is_unknown() {
        note(false, PurgeFence.of(9));

        assertFalse(hintFences.isAtLeast(KEY, PurgeFence.of(1)));
    }

    @Test
    @Tag("slow")
    void new_hints_are_remembered_again_when_a_flood_of_hints_is_gone() {
        for (int i = 0; i < 3 * HintFences.MAX_ENTRIES; i++) {
            hintFences.note(0, Key.of("b", "many" + i), true, PurgeFence.of(1), (partition, key) -> true);
        }
        assertFalse(hintFences.isAtLeast(Key.of("b", "many" + (3 * HintFences.MAX_ENTRIES - 1)), PurgeFence.of(1)));

        for (int i = 0; i < 2 * HintFences.MAX_ENTRIES; i++) {
            hintFences.note(0, Key.of("b", "gone" + i), true, PurgeFence.of(1), (partition, key) -> false);
        }
        note(true, PurgeFence.of(9));

        assertTrue(hintFences.isAtLeast(KEY, PurgeFence.of(9)));
    }

    @Test
    void an_entry_is_made_before_its_hint_is_stored_and_stays() {
        Set<Key> kept = new HashSet<>();
        for (int i = 0; i < 5_000; i++) {
            Key key = Key.of("b", "key" + i);
            hintFences.note(0, key, true, PurgeFence.of(9), (partition, other) -> kept.contains(other));
            kept.add(key);
        }

        for (Key key : kept) {
            assertTrue(hintFences.isAtLeast(key, PurgeFence.of(9)), key::toString);
        }
    }

    @Test
    void entries_whose_hints_are_gone_are_removed() {
        note(true, PurgeFence.of(9));
        for (int i = 0; i < 10_000; i++) {
            Key other = Key.of("b", "other" + i);
            hintFences.note(1, other, true, PurgeFence.of(1), (partition, key) -> key.equals(KEY));
        }

        assertTrue(hintFences.isAtLeast(KEY, PurgeFence.of(9)));
        assertFalse(hintFences.isAtLeast(Key.of("b", "other0"), PurgeFence.of(1)));
    }

    @Test
    @Tag("slow")
    void each_new_hint_checks_two_entries_however_many_there_are() {
        for (int i = 0; i < HintFences.MAX_ENTRIES; i++) {
            hintFences.note(0, Key.of("b", "many" + i), true, PurgeFence.of(1), (partition, key) -> true);
        }
        AtomicInteger checks = new AtomicInteger();
        for (int i = 0; i < 2 * HintFences.MAX_ENTRIES; i++) {
            int before = checks.get();
            hintFences.note(
                    0,
                    Key.of("b", "more" + i),
                    true,
                    PurgeFence.of(1),
                    (partition, key) -> checks.incrementAndGet() > 0);
            assertTrue(checks.get() - before <= HintFences.CHECKS_PER_HINT);
        }
        assertEquals(2 * HintFences.MAX_ENTRIES * HintFences.CHECKS_PER_HINT, checks.get());
    }
}
