package dev.gramme.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(50, 300);

    @Test
    void pauses_double_up_to_the_maximum_and_start_again_after_a_reset() {
        assertEquals(
                List.of(50L, 100L, 200L, 300L, 300L),
                Stream.generate(backoff::nextMillis).limit(5).toList());
        backoff.reset();
        assertEquals(50, backoff.nextMillis());
    }

    @Test
    void jitter_spreads_pauses_over_their_upper_half() {
        TreeSet<Long> pauses = new TreeSet<>();
        for (long seed = -500; seed < 500; seed++) {
            backoff.reset();
            pauses.add(backoff.nextJitteredMillis(seed));
        }
        assertEquals(LongStream.rangeClosed(25, 50).boxed().toList(), List.copyOf(pauses));
    }

    @Test
    void an_attempt_is_due_after_the_pause_wherever_the_clock_starts() {
        for (long now : new long[] {Long.MIN_VALUE, -1, Long.MAX_VALUE}) {
            backoff.reset();
            assertTrue(backoff.isDue(now));
            backoff.failed(now);
            assertFalse(backoff.isDue(now + 49_999_999));
            assertTrue(backoff.isDue(now + 50_000_000));
        }
    }
}
