package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReserveThreadTest {
    @Test
    void a_task_runs_although_the_pool_can_start_no_thread() throws Exception {
        try (ReserveThread executor =
                new ReserveThread("reserve", task -> Future.failedFuture("unable to create native thread"))) {
            CompletableFuture<String> ran =
                    CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), executor);
            assertThat(ran.get(1, TimeUnit.MINUTES)).isEqualTo("reserve");
        }
    }
}
