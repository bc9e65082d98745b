package dev.gramme.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BurstTest {
    private final List<String> done = new ArrayList<>();
    private final Runnable flush = () -> done.add("flush");

    @Test
    void a_connection_is_flushed_once_when_the_outermost_burst_ends() {
        Burst.run(() -> {
            Burst.atEnd(() -> done.add("answer"));
            Burst.run(() -> Burst.atEnd(flush));
            Burst.atEnd(flush);
            done.add("work");
        });
        Burst.run(() -> {});

        assertThat(done).containsExactly("work", "answer", "flush");
    }

    @Test
    void a_failure_loses_no_flush_and_delays_no_later_one() {
        Runnable failing = () -> {
            Burst.atEnd(flush);
            throw new IllegalStateException("broken");
        };
        assertThatThrownBy(() -> Burst.run(failing)).hasMessage("broken");
        Burst.atEnd(flush);

        assertThat(done).containsExactly("flush", "flush");
    }

    @Test
    void the_tasks_that_wait_on_an_event_loop_share_one_flush() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            Context loop = vertx.getOrCreateContext();
            CompletableFuture<List<String>> flushed = new CompletableFuture<>();
            loop.runOnContext(ignored -> {
                for (String request : List.of("a", "b", "c")) {
                    loop.runOnContext(later -> {
                        done.add(request);
                        Burst.atEnd(flush);
                        Burst.atEnd(() -> flushed.complete(List.copyOf(done)));
                    });
                }
            });

            assertThat(flushed.get(1, TimeUnit.MINUTES)).containsExactly("a", "b", "c", "flush");
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }
}
