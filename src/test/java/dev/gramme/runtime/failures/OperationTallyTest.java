package dev.gramme.runtime.failures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.SecretText;
import dev.gramme.testing.Allocations;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OperationTallyTest {
    private static final FailureType DOWN = new FailureType("Down", "", false);
    private static final Explained WRONG = new Explained(new FailureType("Wrong", "", true), "");

    private final OperationTally tally = new OperationTally(new SimpleMeterRegistry());

    @Test
    void a_million_buckets_and_senders_take_bounded_memory_and_hide_no_other_failure() {
        tally.addFailure(new Explained(DOWN, ""), "rare", "", 0);
        for (int i = 0; i < 1_000_000; i++) {
            String name = Integer.toString(i);
            tally.addFailure(WRONG, name, name, 0);
            if (i > 500_000 && i % 20 == 0) {
                tally.addFailure(WRONG, "orders", "shop", 0);
            }
        }
        assertThat(tally.keptGroups()).isEqualTo(33);
        assertThat(tally.recent(0))
                .map(each -> each.inMinute() + " " + each.groups().getFirst().bucket())
                .containsExactlyInAnyOrder("1 rare", "1024999 orders");
        assertThat(tally.recent(TimeUnit.MINUTES.toNanos(1))).isEmpty();
    }

    @Test
    void only_the_last_minute_counts() {
        LongStream.range(-100, 100).forEach(i -> tally.addFailure(WRONG, "", "", TimeUnit.SECONDS.toNanos(2 * i)));
        assertThat(tally.recent(TimeUnit.SECONDS.toNanos(209)).getFirst().inMinute())
                .isEqualTo(25);
    }

    @Test
    void a_success_allocates_nothing() {
        assertThat(Allocations.bytesOf(() -> {
                    for (int i = 0; i < 100_000; i++) {
                        tally.addEnded(1, false);
                    }
                }))
                .isLessThan(100_000);
    }

    @Test
    void a_secret_is_hidden_even_if_the_detail_is_cut_within_it() {
        tally.addFailure(new Explained(DOWN, "a ".repeat(190) + "Z".repeat(32), "not " + "Z".repeat(32)), "", "", 0);
        assertThat(tally.recent(0).toString()).doesNotContain("Z");
    }

    @Test
    void a_secret_that_was_sent_as_the_bucket_is_hidden() {
        String secret = SecretText.of(new byte[SecretText.RANDOM_BYTES]);
        tally.addFailure(WRONG, secret, "", 0);
        tally.addFailure(WRONG, "a-long-name".repeat(5), "", 0);
        assertThat(tally.recent(0).toString()).contains("a-long-name").doesNotContain(secret);
    }

    @Test
    void a_limited_reader_sees_the_quorum_but_no_key() {
        tally.addFailure(new Explained(DOWN, "w=3"), "orders", "", 0);
        tally.addFailure(new Explained(DOWN, "carts/ann is busy"), "carts", "", 0);
        assertThat(tally.recent(0).getFirst().limitedTo(bucket -> true).toString())
                .contains("w=3", "carts")
                .doesNotContain("ann");
    }
}
