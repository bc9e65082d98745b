package dev.gramme.quarkus.runtime;

import dev.gramme.client.CallListener;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.GrammeCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.annotation.Priority;
import jakarta.inject.Singleton;

/** Times each call, including its retries. This is a bean only if the application has Micrometer. */
@Singleton
@Priority(Integer.MAX_VALUE) // First, so that a listener of the application replaces it.
public class GrammeMetrics implements GrammeCustomizer {
    private final MeterRegistry registry;

    GrammeMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void customize(String client, Gramme.Builder builder) {
        builder.listener((operation, bucket) -> {
            Timer.Sample sample = Timer.start(registry);
            return failure -> sample.stop(Timer.builder("gramme.client.calls")
                    .description("Duration of calls to Gramme, including retries")
                    .tags(
                            "client",
                            client,
                            "operation",
                            operation,
                            "bucket",
                            bucket,
                            "outcome",
                            CallListener.outcome(failure))
                    .register(registry));
        });
    }
}
