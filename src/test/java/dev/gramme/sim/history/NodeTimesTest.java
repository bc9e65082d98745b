package dev.gramme.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.sim.engine.Timeline;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeTimesTest {
    private static final long DAY_MILLIS = 86_400_000;

    private final NodeTimes times = new NodeTimes();

    @Test
    void a_jump_ahead_excuses_the_expiry_of_earlier_values_only() {
        record(0, 0, null);
        record(2, 2 * DAY_MILLIS, Excuse.MOST_CLOCKS_WRONG);
        record(4, 0, null);

        assertThat(excuseSince(1)).isEqualTo(Excuse.MOST_CLOCKS_WRONG);
        assertThat(excuseSince(2.5)).isNull();
    }

    @Test
    void the_correction_of_slow_clocks_excuses_an_expiry() {
        record(0, -2 * DAY_MILLIS, Excuse.MOST_CLOCKS_WRONG);
        record(2, 0, null);

        assertThat(excuseSince(1)).isEqualTo(Excuse.MOST_CLOCKS_WRONG);
    }

    @Test
    void a_jump_of_less_than_the_ttl_excuses_no_expiry() {
        record(0, 0, null);
        record(2, DAY_MILLIS / 2, Excuse.MOST_CLOCKS_WRONG);

        assertThat(excuseSince(0)).isNull();
    }

    @Test
    void a_clock_that_had_to_be_overruled_excuses_no_expiry() {
        record(0, 0, null);
        record(2, 2 * DAY_MILLIS, null);

        assertThat(excuseSince(0)).isNull();
    }

    /** Records a time that lasts for a second. */
    private void record(int second, long aheadMillis, @Nullable Excuse excuse) {
        NodeTimes.Sample sample = new NodeTimes.Sample(aheadMillis, aheadMillis, Now.Trust.CONFIRMED, excuse);
        times.record(new NodeId("n1"), sample, /* datesWrite= */ false, second * Timeline.SECOND);
        times.record(new NodeId("n1"), sample, /* datesWrite= */ false, (second + 1) * Timeline.SECOND);
    }

    private @Nullable Excuse excuseSince(double second) {
        return times.excuseForExpiry(DAY_MILLIS, (long) (second * Timeline.SECOND), 10 * Timeline.SECOND);
    }
}
