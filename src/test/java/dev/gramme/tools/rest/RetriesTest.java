package dev.gramme.tools.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetriesTest {
    private static int send(FakeNode node, Retries retries) {
        return new ConnectionFlags()
                .newClient()
                .to(node.url())
                .sendIdempotent("/", RestClient.DEFAULT_TIMEOUT, retries, request -> request)
                .statusCode();
    }

    @Test
    void only_failures_that_may_pass_are_retried() throws IOException {
        Iterator<Integer> statuses = List.of(408, 429, 500, 503, 403, 200).iterator();
        try (FakeNode node = new FakeNode().answering(asked -> Reply.of(statuses.next(), "no"))) {
            assertThat(send(node, new Retries(1, failure -> true))).isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 7000", "'Sun, 03 Jan 2027 04:00:00 GMT', 0"})
    void giving_up_throws_the_last_failure(String retryAfter, long millis) throws IOException {
        try (FakeNode node = new FakeNode().answering(Reply.of(429, "slow down", "Retry-After: " + retryAfter))) {
            assertThatThrownBy(() -> send(node, Retries.within(Duration.ZERO)))
                    .hasMessageContaining("slow down")
                    .isInstanceOfSatisfying(
                            ErrorStatusException.class,
                            e -> assertThat(e.retryAfterMillis()).isEqualTo(millis));
            assertThat(node.asked).hasSize(1);
        }
    }
}
