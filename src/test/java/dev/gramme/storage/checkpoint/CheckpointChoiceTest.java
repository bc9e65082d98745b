package dev.gramme.storage.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.log.LogRecovery.Segment;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CheckpointChoiceTest {
    private final CheckpointChoice choice = new CheckpointChoice(5, new NeededSegments(7, new TreeMap<>()));

    private BitSet choose(long firstKept, long... waiting) {
        return choice.choose(waiting.length, partition -> waiting[partition], firstKept);
    }

    private static BitSet set(int... partitions) {
        BitSet set = new BitSet();
        for (int partition : partitions) {
            set.set(partition);
        }
        return set;
    }

    @Test
    void the_fullest_partitions_with_a_quarter_of_everything_are_written() {
        assertEquals(set(2), choose(0, 10, 20, 50, 20));
        assertEquals(set(0, 3), choose(0, 30, 25, 25, 31, 25));
    }

    @Test
    void partitions_that_need_old_log_segments_are_written_however_little_waits() {
        choice.written(0, 9);
        choice.written(2, 9);
        choice.written(3, 8);
        assertEquals(set(1, 2), choose(8, 0, 1, 50, 20));
    }

    @Test
    void the_log_is_kept_from_the_first_segment_that_any_file_needs() {
        for (int file = 0; file < 4; file++) {
            choice.written(file, 10 + file);
        }
        assertEquals(7, choice.needed().first());
        choice.written(4, 12);
        assertEquals(new NeededSegments(10, new TreeMap<>(Map.of(1, 11L, 2, 12L, 3, 13L, 4, 12L))), choice.needed());
    }

    @Test
    void only_the_newest_segments_are_kept() {
        List<Segment> segments = List.of(segment(3, 50), segment(4, 10), segment(5, 20));
        assertEquals(4, CheckpointChoice.firstOfNewest(segments, 40));
        assertEquals(3, CheckpointChoice.firstOfNewest(segments, 80));
        assertEquals(Long.MAX_VALUE, CheckpointChoice.firstOfNewest(segments, 19));
    }

    private static Segment segment(long number, long bytes) {
        return new Segment(number, Path.of("log"), bytes);
    }
}
