package dev.gramme.protocol.coordinator.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyPageMergeTest {
    /** @param keys the certain ones, and others with a question mark behind them */
    private static KeyPage page(@Nullable String last, String... keys) {
        return new KeyPage(
                Arrays.stream(keys)
                        .map(key -> new KeyPage.ListedKey(
                                FullName.of(Bytes.utf8(key.replace("?", ""))), !key.endsWith("?")))
                        .toList(),
                last == null ? null : FullName.of(Bytes.utf8(last)));
    }

    private static KeyPage merge(List<KeyPage> pages, int maxKeys) {
        return KeyPageMerge.merge(pages, Comparator.naturalOrder(), maxKeys);
    }

    @Test
    void only_keys_of_which_all_replicas_are_certain_are_certain() {
        KeyPage merged = merge(List.of(page(null, "a", "b", "c"), page(null, "a", "c?", "d")), 10);
        assertEquals(page(null, "a", "b?", "c?", "d?"), merged);
    }

    @Test
    void the_shortest_page_that_was_cut_ends_the_merged_one() {
        KeyPage merged = merge(List.of(page("m", "a", "k"), page("c", "a", "b"), page(null, "z")), 10);
        assertEquals(page("c", "a?", "b?"), merged);
    }

    @Test
    void a_page_that_was_cut_behind_deleted_keys_still_moves_on() {
        assertEquals(page("f"), merge(List.of(page("f"), page(null, "x")), 10));
    }

    @Test
    void the_limit_cuts_what_two_replicas_have_together() {
        KeyPage merged = merge(List.of(page(null, "a", "c"), page(null, "b", "d")), 2);
        assertEquals(page("b", "a?", "b?"), merged);
        assertNull(merge(List.of(page(null, "a", "b")), 2).last());
    }
}
