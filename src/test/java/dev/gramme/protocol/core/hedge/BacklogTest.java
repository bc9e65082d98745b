package dev.gramme.protocol.core.hedge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private final Backlog backlog = new Backlog();

    @Test
    void it_takes_several_old_requests_to_make_a_node_slow() {
        LongStream.rangeClosed(1, 100).forEach(backlog::sent);

        assertThat(backlog.reachesBackTo(Backlog.OVERDUE_REQUESTS - 1)).isFalse();
        assertThat(backlog.reachesBackTo(Backlog.OVERDUE_REQUESTS)).isTrue();
    }

    @Test
    void lost_requests_do_not_count_against_a_node_that_answers_later_ones() {
        LongStream.rangeClosed(1, Backlog.OVERDUE_REQUESTS).forEach(backlog::sent);
        backlog.sent(100);
        backlog.ended();

        assertThat(backlog.reachesBackTo(99)).isFalse();
    }
}
