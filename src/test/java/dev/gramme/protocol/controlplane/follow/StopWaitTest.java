package dev.gramme.protocol.controlplane.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StopWaitTest {

    @Test
    void a_pod_stops_out_of_turn_only_if_a_loop_stays_stuck() {
        StopWait wait = new StopWait(Duration.ofNanos(2 * StopWait.POLL_NANOS));

        assertThat(Stream.of(true, true, false, true, true, true)
                        .map(isStuck -> wait.poll(/* hasFailed= */ false, /* mayStop= */ false, isStuck)))
                .containsExactly(false, false, false, false, false, true);
    }
}
