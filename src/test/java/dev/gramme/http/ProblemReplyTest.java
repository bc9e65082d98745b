package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemReplyTest {
    @ParameterizedTest
    @CsvSource({
        "/v1/kv/sessions/sesame?timeout=1, /v1/kv/sessions/***",
        "/v1/kv/sessions/sesame/record, /v1/kv/sessions/***",
        "/v1/explain/sessions/sesame, /v1/explain/sessions/***",
        "/v1/kv/sessions?cursor=sesame, /v1/kv/sessions",
        "/v1/cluster/ring/plan, /v1/cluster/ring/plan"
    })
    void an_unexpected_failure_is_logged_without_the_key(String uri, String logged) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(ProblemReply.class.getName());
        log.setFilter(line -> !lines.add(line.getMessage() + Arrays.toString(line.getParameters())));
        try {
            ProblemReply.of(new IllegalStateException(), uri);
        } finally {
            log.setFilter(null);
        }

        assertThat(lines).anyMatch(line -> line.contains(logged)).noneMatch(line -> line.contains("sesame"));
    }
}
