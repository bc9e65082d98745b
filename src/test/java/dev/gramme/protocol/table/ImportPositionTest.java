package dev.gramme.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.text.Rejection;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offers a table random exports of a random history, some of them interrupted, and compares it with that history. */
class ImportPositionTest {
    private static final int MOMENTS = 6;
    private static final List<Integer> KEYS = List.of(0, 1, 2, 3);

    /** Returns whether the table has the right state after each finished import. The value 0 stands for no item. */
    private static boolean staysRight(long seed, String ignoredRejection) {
        Random random = new Random(seed);
        int[][] history = new int[MOMENTS][];
        Arrays.setAll(history, moment -> random.ints(KEYS.size(), 0, 3).toArray());
        int[] table = history[0].clone();
        ImportPosition position = new ImportPosition(new ImportPosition.Export("full", "t", null, Instant.EPOCH, 0), 0);
        for (int offer = 0; offer < 100; offer++) {
            int to = random.nextInt(1, MOMENTS);
            int from = random.nextInt(to);
            // An export says nothing of an item that exists at neither end of its window.
            List<Integer> entries = KEYS.stream()
                    .filter(key -> history[from][key] + history[to][key] > 0)
                    .filter(key ->
                            IntStream.range(from, to).anyMatch(moment -> history[moment][key] != history[to][key]))
                    .toList();
            ImportPosition.Export export = new ImportPosition.Export(
                    from + "-" + to, "t", Instant.ofEpochSecond(from), Instant.ofEpochSecond(to), entries.size());
            String rejection = Rejection.toText(position.rejectionOf(export));
            if (rejection.isEmpty() || rejection.contains(ignoredRejection)) {
                int start = (int) position.at(export).entriesDone();
                int end = random.nextBoolean() ? entries.size() : random.nextInt(start, entries.size() + 1);
                entries.subList(start, end).forEach(key -> table[key] = history[to][key]);
                position = new ImportPosition(export, end);
                if (end == entries.size() && !Arrays.equals(table, history[to])) {
                    return false;
                }
            }
        }
        return true;
    }

    @Test
    void the_table_has_the_state_of_the_last_export_that_it_accepted() {
        assertThat(LongStream.range(0, 500)).allMatch(seed -> staysRight(seed, "no rejection"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gap", "overlaps", "already past", "unfinished"})
    void each_rejection_is_needed(String rejection) {
        assertThat(LongStream.range(0, 500)).anyMatch(seed -> !staysRight(seed, rejection));
    }

    @Test
    void only_the_first_export_is_full_and_all_are_of_one_table() {
        ImportPosition.Export full = new ImportPosition.Export("full", "t", null, Instant.EPOCH, 0);
        ImportPosition.Export foreign = new ImportPosition.Export("next", "other", Instant.EPOCH, Instant.MAX, 0);
        ImportPosition position = new ImportPosition(full, 0);

        assertThat(ImportPosition.rejectionOfFirst(full, true)).isEmpty();
        assertThat(Rejection.toText(ImportPosition.rejectionOfFirst(full, false)))
                .contains("has items");
        assertThat(Rejection.toText(ImportPosition.rejectionOfFirst(foreign, true)))
                .contains("is incremental");
        assertThat(Rejection.toText(position.rejectionOf(foreign))).contains("another table");
        assertThat(Rejection.toText(
                        position.rejectionOf(new ImportPosition.Export("again", "t", null, Instant.MAX, 0))))
                .contains("full export already");
    }
}
