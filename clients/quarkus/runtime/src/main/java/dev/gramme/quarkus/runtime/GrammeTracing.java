package dev.gramme.quarkus.runtime;

import dev.gramme.client.Gramme;
import dev.gramme.quarkus.GrammeCustomizer;
import jakarta.annotation.Priority;
import jakarta.inject.Singleton;

/** Turns the clients' spans on. This bean exists only with OpenTelemetry and {@code tracing.enabled}. */
@Singleton
@Priority(Integer.MAX_VALUE) // First, so that the application can turn them off.
public class GrammeTracing implements GrammeCustomizer {
    @Override
    public void customize(String client, Gramme.Builder builder) {
        builder.tracing(true);
    }
}
