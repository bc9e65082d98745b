package dev.gramme.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.storage.log.LogPause;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergePaceTest {
    @ParameterizedTest
    @CsvSource({"8, 0", "24, 0", "28, 10", "44, 50", "64, 90"})
    void the_log_pauses_longer_as_more_sstables_wait_but_never_all_the_time(int sstables, int percent) {
        MergePace pace = new MergePace(1);
        pace.setWaitingSstables(sstables);

        assertThat(LongStream.range(0, 100).map(TimeUnit.MILLISECONDS::toNanos).filter(pace::holdsLogBack))
                .hasSize(percent);
    }

    @Test
    void the_strongest_cause_is_the_reason_for_a_pause() {
        MergePace pace = new MergePace(1);
        pace.setWaitingSstables(28);
        assertThat(pace.reason()).isEqualTo(LogPause.MERGES);

        pace.setSpace(true, 0.5);
        assertThat(pace.reason()).isEqualTo(LogPause.SPACE);
    }
}
