package dev.gramme.runtime.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.metrics.LoadMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SamplerTest {
    @SuppressWarnings("deprecation") // Quarkus uses this registry.
    private final MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private void requests(int count, String operation, String ending, int millis) {
        Timer timer = Timer.builder("gramme.request")
                .tag("operation", operation)
                .serviceLevelObjectives(Duration.ofMillis(2), Duration.ofMillis(100), Duration.ofMillis(200))
                .register(registry);
        IntStream.range(0, count).forEach(i -> timer.record(Duration.ofMillis(millis)));
        registry.counter("gramme.operations").increment(operation.equals("cluster") ? 0 : count);
        registry.counter("gramme.operations." + ending).increment(count);
    }

    @Test
    void a_sample_covers_the_requests_for_data_since_the_previous_one() {
        requests(1_000, "get", "ok", 5_000);
        Sampler sampler = new Sampler(new LoadMeters(registry), new ProcessSampler(Path.of("no-proc"), () -> 0), 0);
        requests(80, "get", "ok", 1);
        requests(10, "dynamodb", "refused", 150);
        requests(10, "batch", "failed", 150);
        requests(500, "cluster", "ok", 50);
        registry.timer("gramme.fsync").record(Duration.ofMillis(3));
        registry.timer("gramme.fsync").record(Duration.ofMillis(5));

        assertThat(sampler.sample(10_000_000_000L))
                .containsAllEntriesOf(Map.of(
                        Measure.REQUESTS,
                        10.0,
                        Measure.ERRORS,
                        2.0,
                        Measure.P50,
                        1.25,
                        Measure.P99,
                        195.0,
                        Measure.FSYNC,
                        4.0));
        assertThat(sampler.sample(20_000_000_000L).values())
                .hasSameSizeAs(Measure.values())
                .containsOnly(0.0);
    }
}
