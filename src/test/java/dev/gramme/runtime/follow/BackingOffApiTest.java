package dev.gramme.runtime.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackingOffApiTest {
    private int second;

    @ParameterizedTest
    @CsvSource({"429, 10, 10", "429, '', 5", "429, soon, 5", "429, 86400, 60", "503, 7, 7", "503, '', 1", "200, 9, 1"})
    void an_overloaded_server_gets_the_pause_that_it_asks_for(int status, String retryAfter, int pause)
            throws Exception {
        List<Integer> asked = new ArrayList<>();
        KubernetesApi server = (method, path, json, timeout) -> {
            asked.add(second);
            return KubernetesApi.Answer.of(status, "{}").withRetryAfter(retryAfter);
        };
        KubernetesApi api = new BackingOffApi(server, () -> TimeUnit.SECONDS.toNanos(second));

        for (; second <= 2 * pause; second++) {
            assertThat(api.get("pod-" + second, Duration.ZERO).status()).isEqualTo(status);
        }

        assertThat(asked).containsExactly(0, pause, 2 * pause);
    }
}
