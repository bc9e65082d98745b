package dev.gramme.rate;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class PeriodicTimerTest {
    @Test
    void the_ticks_that_a_pause_has_missed_do_not_fire_in_a_burst() {
        Vertx vertx = Vertx.vertx();
        List<Long> runNanos = new CopyOnWriteArrayList<>();
        try {
            PeriodicTimer.start(vertx, 10, () -> {
                if (runNanos.isEmpty()) {
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                }
                runNanos.add(System.nanoTime());
            });
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> runNanos.size() > 11);
        } finally {
            vertx.close();
        }

        assertThat(Duration.ofNanos(runNanos.get(11) - runNanos.getFirst())).isGreaterThan(Duration.ofMillis(50));
    }
}
