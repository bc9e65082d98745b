package dev.gramme.protocol.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendWindowTest {
    @ParameterizedTest
    @CsvSource({"100000, 1, 131072", "2500000, 1, 250000", "2500000, 120, 550000", "100000000, 120, 1048576"})
    void a_full_window_fills_the_link_and_queues_for_a_tenth_of_a_second(
            long bytesPerSecond, long roundTripMillis, int expectedBytes) {
        SendWindow window = new SendWindow(1 << 20);
        long idleNanos = roundTripMillis * 1_000_000;
        window.measured(0, idleNanos);
        for (int ping = 0; ping < 50; ping++) {
            window.measured(window.bytes(), Math.max(idleNanos, window.bytes() * 1_000_000_000L / bytesPerSecond));
        }
        assertThat((double) window.bytes()).isBetween(0.95 * expectedBytes, 1.05 * expectedBytes);
    }
}
