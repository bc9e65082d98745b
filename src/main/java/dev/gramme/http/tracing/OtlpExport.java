package dev.gramme.http.tracing;

import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.exporter.internal.http.HttpExporter;
import io.opentelemetry.sdk.common.InternalTelemetryVersion;
import io.opentelemetry.sdk.internal.ComponentId;
import io.opentelemetry.sdk.internal.StandardComponentId;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.quarkus.arc.Unremovable;
import io.quarkus.opentelemetry.runtime.exporter.otlp.sender.VertxHttpSender;
import io.quarkus.opentelemetry.runtime.exporter.otlp.tracing.VertxHttpSpanExporter;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemTrustOptions;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.Config;

/**
 * Sends the traces of requests to an OpenTelemetry collector, by OTLP over HTTP, if the operator has configured an
 * endpoint. Without one, the exporter discards them.
 *
 * <p>This replaces Quarkus's own setup of the exporter. That one also offers gRPC, and for it registers all of protobuf
 * for reflection in a native image. It would also fall back to a collector on this machine.
 */
@Singleton
final class OtlpExport {
    private static final String PROPERTIES = "quarkus.otel.exporter.otlp.";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeConfig settings;
    private final Config quarkus;

    OtlpExport(NodeConfig settings, Config quarkus) {
        this.settings = settings;
        this.quarkus = quarkus;
    }

    @Produces
    @Singleton
    Resource node() {
        return Resource.builder()
                .put("service.instance.id", settings.describe(Settings.NODE_ID).text())
                .put("gramme.cluster", settings.get(Settings.CLUSTER))
                .build();
    }

    @Produces
    @Singleton
    @Unremovable
    SpanExporter exporter(Vertx vertx) {
        return settings.get(Settings.OTLP_ENDPOINT)
                .map(endpoint -> exporterTo(endpoint, vertx))
                .orElseGet(SpanExporter::composite);
    }

    private SpanExporter exporterTo(URI endpoint, Vertx vertx) {
        VertxHttpSender sender = new VertxHttpSender(
                endpoint,
                VertxHttpSender.TRACES_PATH,
                false,
                TIMEOUT,
                headers(),
                "application/x-protobuf",
                options -> configureTls(options, endpoint),
                vertx);
        return new VertxHttpSpanExporter(new HttpExporter<>(
                ComponentId.generateLazy(StandardComponentId.ExporterType.OTLP_HTTP_SPAN_EXPORTER),
                sender,
                MeterProvider::noop,
                InternalTelemetryVersion.LATEST,
                endpoint.toASCIIString()));
    }

    private Map<String, String> headers() {
        Map<String, String> headers = new HashMap<>();
        for (String header : list("headers")) {
            String[] parts = header.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(PROPERTIES + "headers must be NAME=VALUE, separated by commas");
            }
            headers.put(parts[0].strip(), parts[1].strip());
        }
        return headers;
    }

    private void configureTls(HttpClientOptions options, URI endpoint) {
        options.setSsl("https".equals(endpoint.getScheme()));
        List<String> authorities = list("trust-cert.certs");
        if (!authorities.isEmpty()) {
            PemTrustOptions trusted = new PemTrustOptions();
            authorities.forEach(trusted::addCertPath);
            options.setTrustOptions(trusted);
        }
    }

    private List<String> list(String property) {
        return quarkus.getOptionalValues(PROPERTIES + property, String.class).orElse(List.of());
    }
}
