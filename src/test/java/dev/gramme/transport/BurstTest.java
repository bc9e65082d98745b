package dev.gramme.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstTest {
    private final List<String> done = new ArrayList<>();
    private final Runnable flush = () -> done.add("flush");

    @Test
    void a_connection_is_flushed_once_when_the_outermost_burst_ends() {
        Burst.run(() -> {
            Burst.atEnd(() -> done.add("answer"));
            Burst.run(() -> Burst.onceAtEnd(flush));
            Burst.onceAtEnd(flush);
            done.add("work");
        });
        Burst.run(() -> {});

        assertThat(done).containsExactly("work", "flush", "answer");
    }

    @Test
    void a_failure_loses_no_flush_and_delays_no_later_one() {
        Runnable failing = () -> {
            Burst.onceAtEnd(flush);
            throw new IllegalStateException("broken");
        };
        assertThatThrownBy(() -> Burst.run(failing)).hasMessage("broken");
        Burst.onceAtEnd(flush);

        assertThat(done).containsExactly("flush", "flush");
    }
}
