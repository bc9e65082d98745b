package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureScheduleTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long ROUND = 10_000 * DAY;

    @Test
    void with_the_defaults_no_more_than_two_rounds_fall_into_a_deadline_even_if_the_watermark_is_stuck() {
        Watermark stuck = new Watermark(DAY, ROUND, 1, false);

        assertThat(ErasureSchedule.of(7 * DAY, DAY).dueMillis(stuck) - ROUND).isGreaterThan(7 * DAY / 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 86_400_000, 31_622_400_000L})
    void the_shortest_deadline_leaves_time_for_a_round_after_one_that_found_the_oldest_possible_remains(long purgeAge) {
        ErasureSchedule schedule = ErasureSchedule.of(ErasureSchedule.shortestMillis(purgeAge), purgeAge);
        Watermark watermark = new Watermark(ROUND - schedule.stayMillis(), ROUND, 1, false);
        long dueMillis = schedule.dueMillis(watermark);

        assertThat(dueMillis - ROUND).isGreaterThan(schedule.afterMillis() / 4);
        assertThat(schedule.isLate(watermark, dueMillis + 2 * schedule.spreadMillis()))
                .isFalse();
    }
}
