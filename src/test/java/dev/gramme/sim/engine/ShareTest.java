package dev.gramme.sim.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShareTest {
    @Test
    void the_shares_together_run_each_case_once() {
        List<Integer> cases = List.of(1, 2, 3, 4, 5, 6, 7);

        assertThat(Stream.of("1/3", "2/3", "3/3")
                        .map(share -> Share.parse(share).of(cases)))
                .containsExactly(List.of(1, 4, 7), List.of(2, 5), List.of(3, 6));
    }

    @Test
    void a_share_that_would_run_nothing_is_refused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Share.parse("0/3"));
        assertThatIllegalArgumentException().isThrownBy(() -> Share.parse("4/3"));
    }
}
