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
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemTrustOptions;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * Sends the traces of requests to an OpenTelemetry collector, by OTLP over HTTP, if the operator has configured an
 * endpoint. Without one, the exporter discards them.
 *
 * <p>This replaces Quarkus's own setup of the exporter. That one also offers gRPC, and for it registers all of protobuf
 * for reflection in a native image. It would also fall back to a collector on this machine.
 */
@Singleton
final class OtlpExport {
    private static final Logger LOG = Logger.getLogger("gramme");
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
    SpanExporter exporter() {
        return settings.get(Settings.OTLP_ENDPOINT).map(this::exporterTo).orElseGet(SpanExporter::composite);
    }

    private SpanExporter exporterTo(URI endpoint) {
        warnOfIgnoredSettings();
        VertxHttpSender sender = new VertxHttpSender(
                endpoint,
                VertxHttpSender.TRACES_PATH,
                false,
                TIMEOUT,
                ExporterSettings.headers(list("headers"), System.getenv()),
                "application/x-protobuf",
                options -> configureTls(options, endpoint),
                ownEventLoop());
        return new VertxHttpSpanExporter(new HttpExporter<>(
                ComponentId.generateLazy(StandardComponentId.ExporterType.OTLP_HTTP_SPAN_EXPORTER),
                sender,
                MeterProvider::noop,
                InternalTelemetryVersion.LATEST,
                endpoint.toASCIIString()));
    }

    /** The sender resolves the collector's name on its event loop, which would stall requests whenever DNS does. */
    private static Vertx ownEventLoop() {
        return Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setUseDaemonThread(true)
                .setMaxEventLoopExecuteTime(Long.MAX_VALUE)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
    }

    private static void warnOfIgnoredSettings() {
        Stream.concat(System.getenv().keySet().stream(), System.getProperties().stringPropertyNames().stream())
                .filter(ExporterSettings::isIgnored)
                .sorted()
                .forEach(name -> LOG.warnf(
                        "%s has no effect: traces go to --otlp-endpoint, as protobuf over HTTP. docs/operate/top-and-tracing.md lists the settings",
                        name));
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
        return quarkus.getOptionalValues(ExporterSettings.PROPERTIES + property, String.class)
                .orElse(List.of());
    }
}
