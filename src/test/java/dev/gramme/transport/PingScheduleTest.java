package dev.gramme.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PingScheduleTest {
    private static final int TICKS = 600;

    private final PingSchedule link = new PingSchedule(true, 0);

    private static int pings(PingSchedule schedule, int peers, int framesPerTick, boolean hasPeerLongTimeout) {
        int pings = 0;
        for (int tick = 0; tick < TICKS; tick++) {
            IntStream.range(0, framesPerTick).forEach(frame -> schedule.frameWritten());
            pings += schedule.tick(PingSchedule.quietTicks(peers), hasPeerLongTimeout) ? 1 : 0;
        }
        return pings;
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 11, 23, 99, 299})
    void a_node_pings_at_most_five_links_per_tick_that_carry_only_gossip(int peers) {
        assertThat(peers * pings(link, peers, 2, true)).isBetween(3 * TICKS, 5 * TICKS);
    }

    @Test
    void busy_links_and_those_of_six_nodes_are_pinged_at_every_tick() {
        assertThat(pings(link, 5, 0, true)).isEqualTo(TICKS);
        assertThat(pings(link, 99, 3, true)).isEqualTo(TICKS);
        assertThat(pings(new PingSchedule(false, 0), 99, 1, true)).isEqualTo(TICKS);
    }

    @Test
    void an_older_peer_is_pinged_long_before_it_closes_a_silent_connection() {
        assertThat(pings(link, 999, 0, false)).isEqualTo(TICKS / 5);
    }

    @Test
    void a_link_that_has_answered_late_is_watched_for_a_while_but_a_distant_one_is_not() {
        link.answered(200_000_000);
        int usual = pings(link, 99, 0, true);
        link.answered(400_000_000);
        assertThat(pings(link, 99, 0, true)).isEqualTo(usual + PingSchedule.TICKS_WATCHED_AFTER_DELAY);
    }
}
