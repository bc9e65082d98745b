package dev.gramme.protocol.core.background;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReclaimPaceTest {
    private static final long SECOND = 1_000_000_000L;

    private final ReclaimPace pace = new ReclaimPace(10_000);
    private long now;

    private void work(int seconds, int keysPerSecond) {
        pace.reclaimed(1, now);
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            pace.reclaimed(keysPerSecond, now);
        }
    }

    @Test
    void a_pass_hurries_after_half_the_interval_and_shortens_the_pause() {
        work(5, 1_000);
        assertThat(pace.isHurried(now)).isFalse();
        work(1, 1_000);
        assertThat(pace.isHurried(now)).isTrue();
        assertThat(pace.endPass()).isEqualTo(4_000);
        assertThat(pace.isHurried(now)).isFalse();
    }

    @Test
    void only_the_second_long_pass_delays_writers_and_only_while_it_makes_progress() {
        work(600, 1_000);
        assertThat(pace.writerDelayMillis(now)).isZero();
        pace.endPass();
        work(40, 1_000);
        assertThat(pace.writerDelayMillis(now)).isEqualTo(100);
        work(500, 1_000);
        assertThat(pace.writerDelayMillis(now)).isEqualTo(ReclaimPace.MAX_DELAY_MILLIS);
        assertThat(pace.writerDelayMillis(now + 6 * SECOND)).isZero();
    }

    @Test
    void passes_that_mostly_wait_delay_nobody() {
        work(600, 1);
        pace.endPass();
        work(600, 1);
        assertThat(pace.writerDelayMillis(now)).isZero();
    }
}
