package dev.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.RingChange;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private final ChangeLog log = new ChangeLog();

    private Stream<String> poll(int received, String wait) {
        var progress = new RingChange.Progress("n4", "prepared", 192, received, 0, 0, 0, null);
        return log.next(new RingChange(List.of(progress), null, null), List.of(wait)).stream();
    }

    @Test
    void a_join_takes_one_line_for_each_tenth() {
        assertThat(IntStream.rangeClosed(0, 192).boxed().flatMap(step -> poll(step, "n4 has " + step)))
                .hasSize(3 + 10)
                .endsWith("192 of 192 partitions, 0 B");
    }

    @Test
    void a_change_that_gets_stuck_says_why_once() {
        assertThat(poll(5, "n4 is copying")).hasSize(3);
        assertThat(IntStream.range(0, 5 * ChangeLog.QUIET_POLLS).boxed().flatMap(step -> poll(5, "n2 is down")))
                .containsExactly("5 of 192 partitions, 0 B; waiting: n2 is down");
    }
}
