package dev.gramme.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.runtime.beans.QuorumLimit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestOptionsParserTest {
    private static final BucketProperties PLAIN = BucketProperties.defaults("carts", 6);

    private static Quorum quorum(String query, BucketProperties bucket) {
        return RequestOptionsParser.parse(query, bucket, new QuorumLimit(6, false), null)
                .quorum();
    }

    @Test
    void the_default_of_a_bucket_holds_unless_the_request_chooses_a_quorum_or_numbers() {
        assertThat(Stream.of("", "timeout=9", "w=4", "quorum=sloppy", "quorum=strict")
                        .map(query -> quorum(query, PLAIN.withQuorum(BucketQuorum.LOCAL))))
                .containsExactly(Quorum.LOCAL, Quorum.LOCAL, Quorum.SLOPPY, Quorum.SLOPPY, Quorum.STRICT);
        assertThat(quorum("", PLAIN)).isEqualTo(Quorum.SLOPPY);
    }

    @Test
    void a_local_quorum_has_no_r_or_w() {
        assertThatThrownBy(() -> quorum("quorum=local&r=3", PLAIN)).isInstanceOf(ProblemException.class);
    }

    @Test
    void a_strong_bucket_has_no_local_quorum() {
        assertThat(quorum(
                        "quorum=local",
                        BucketProperties.builder("locks")
                                .policy(ConflictPolicy.STRONG)
                                .quorums(4, 4)
                                .build()))
                .isEqualTo(Quorum.STRICT);
    }

    @Test
    void a_strict_bucket_stays_strict_for_requests_with_numbers() {
        assertThat(Stream.of("", "r=1", "w=4", "quorum=sloppy", "quorum=local")
                        .map(query -> quorum(query, PLAIN.withQuorum(BucketQuorum.STRICT))))
                .containsExactly(Quorum.STRICT, Quorum.STRICT, Quorum.STRICT, Quorum.SLOPPY, Quorum.LOCAL);
    }
}
