package dev.gramme.http.tracing;

import io.prometheus.client.exemplars.ExemplarSampler;
import io.quarkus.arc.Unremovable;
import io.quarkus.vertx.VertxOptionsCustomizer;
import io.vertx.core.VertxOptions;
import io.vertx.core.metrics.MetricsOptions;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * Removes the hooks that Quarkus installs with OpenTelemetry: Vert.x's own metrics and tracing, and the sampler that
 * links metrics to traces. They cost each request time even if tracing is off, and Gramme does not need them, because
 * {@link RequestSpans} creates the spans after a request has ended.
 */
@Singleton
@Unremovable
final class UnusedInstrumentation implements VertxOptionsCustomizer {
    @Override
    public void accept(VertxOptions options) {
        options.setMetricsOptions(new MetricsOptions()).setTracingOptions(null);
    }

    /** Replaces the sampler with none. It would look for a current span at each count, and there never is one. */
    @Produces
    @Alternative
    @Priority(1)
    static Optional<ExemplarSampler> noExemplars() {
        return Optional.empty();
    }
}
