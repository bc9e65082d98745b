package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HoldTest {
    private static Hold fields(String bucket, long sinceMillis, long untilMillis) {
        return new Hold(Hold.Cause.REMOVED_FIELDS, bucket, sinceMillis, untilMillis);
    }

    @Test
    void remains_count_from_the_oldest_until_the_last_is_ready() {
        assertThat(Hold.combine(Stream.of(fields("b", 20, 120), fields("a", 10, 110))))
                .containsExactly(fields("a", 10, 120));
    }

    @Test
    void recent_remains_do_not_hide_that_the_oldest_need_an_operator() {
        Hold stuck = fields("a", 0, 0);
        Hold recent = fields("b", 20, 120);

        assertThat(Hold.combine(Stream.of(stuck, recent))).containsExactly(stuck);
        assertThat(Hold.combine(Stream.of(recent, stuck))).containsExactly(stuck);
    }
}
