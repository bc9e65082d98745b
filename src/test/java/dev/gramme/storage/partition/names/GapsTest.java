package dev.gramme.storage.partition.names;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateKeys;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GapsTest {
    private static final long ROOM_FOR_TWO = 2L * gap("a", "b").heapBytes() + 2;

    private final Gaps gaps = new Gaps();
    private int losses;

    private static byte[] position(String key) {
        return IndexKeys.of("b", FullName.of(Bytes.utf8(key)));
    }

    private static Gap gap(String from, String to) {
        return new Gap(Gap.Scope.KEYS, position(from), position(to), 0);
    }

    private void find(String from, String to, Runnable meanwhile) {
        try (Gaps.Visit visit = gaps.visit(losses, ROOM_FOR_TWO)) {
            visit.found(gap(from, to));
            meanwhile.run();
            visit.commit();
        }
    }

    private void write(String key) {
        gaps.written(StateKeys.of(Key.of("b", key)));
    }

    private void assertSkips(String from, String to) {
        try (Gaps.Visit visit = gaps.visit(losses, ROOM_FOR_TWO)) {
            assertThat(new GapFinder(visit, KeyRange.all("b"), position(from), 1).skip(position(from)))
                    .isEqualTo(position(to));
        }
    }

    @Test
    void a_write_splits_the_gap_that_a_page_is_finding() {
        find("a", "z", () -> write("m"));

        assertSkips("a", "m");
        assertSkips("n", "z");
    }

    @Test
    void a_page_that_has_lost_track_of_the_writes_adds_no_gap() {
        find("a", "y", () -> {
            IntStream.rangeClosed(0, Gaps.MAX_WRITES_DURING_VISIT).forEach(i -> write("z"));
            write("m");
        });

        assertSkips("a", "a");
    }

    @Test
    void gaps_of_a_replaced_file_are_forgotten_even_if_a_page_reports_them_later() {
        find("a", "c", () -> {});
        find("x", "z", () -> {
            losses++;
            assertSkips("a", "a");
        });

        assertSkips("x", "x");
    }

    @Test
    void adjoining_gaps_are_joined_and_the_least_recently_used_one_is_evicted() {
        find("a", "b", () -> {});
        find("m", "n", () -> {});
        find("b", "c", () -> {});
        find("x", "y", () -> {});

        assertSkips("a", "c");
        assertSkips("m", "m");
        assertSkips("x", "y");
    }
}
