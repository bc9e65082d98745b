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
        assertThat(interval.nanosAfter(4, 0)).isBetween(1L, 500_000L);
        assertThat(interval.nanosAfter(100_000, 0)).isBetween(3_000_000L, 4_000_000L);
    }

    @Test
    void a_burst_outlasts_one_small_group_but_is_soon_forgotten() {
        long nanos = interval.nanosAfter(100_000, 0);

        assertThat(interval.nanosAfter(1, nanos)).isGreaterThan(nanos / 2);
        assertThat(interval.nanosAfter(1, 400_000_000)).isZero();
    }
}
