package dev.gramme.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitIntervalTest {
    private final CommitInterval interval = new CommitInterval();

    @Test
    void a_single_writer_never_waits() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(interval.nanosAfter(1, i * 100_000L)).isZero();
        }
    }

    @Test
    void the_interval_grows_with_the_writers_up_to_a_limit() {
        assertThat(nanosAfterManyGroupsOf(4)).isBetween(1L, 500_000L);
        assertThat(nanosAfterManyGroupsOf(100_000)).isBetween(3_000_000L, 4_000_000L);
    }

    @Test
    void a_high_load_outlasts_one_small_group_but_is_soon_forgotten() {
        long nanos = nanosAfterManyGroupsOf(100_000);

        assertThat(interval.nanosAfter(1, nanos)).isGreaterThan(nanos / 2);
        assertThat(interval.nanosAfter(1, 400_000_000)).isZero();
    }

    @Test
    void a_short_burst_hardly_delays_the_next_writer() {
        nanosAfterManyGroupsOf(1);
        interval.nanosAfter(500, 1_000_000);
        interval.nanosAfter(500, 2_000_000);

        assertThat(interval.nanosAfter(1, 3_000_000)).isLessThan(200_000);
    }

    private long nanosAfterManyGroupsOf(int entries) {
        for (int i = 0; i < 20; i++) {
            interval.nanosAfter(entries, 0);
        }
        return interval.nanosAfter(entries, 0);
    }
}
