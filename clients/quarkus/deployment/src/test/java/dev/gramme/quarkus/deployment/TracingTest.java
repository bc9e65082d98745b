package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.GrammeCustomizer;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Scope;
import io.quarkus.arc.All;
import io.quarkus.builder.Version;
import io.quarkus.maven.dependency.Dependency;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TracingTest {
    @RegisterExtension
    static final QuarkusUnitTest APPLICATION = new QuarkusUnitTest()
            .withEmptyApplication()
            .setForcedDependencies(List.of(Dependency.of("io.quarkus", "quarkus-opentelemetry", Version.getVersion())))
            .overrideConfigKey("quarkus.otel.traces.exporter", "none")
            .overrideConfigKey("quarkus.gramme.devservices.enabled", "false");

    @Inject
    Tracer tracer;

    @Inject
    @All
    List<GrammeCustomizer> customizers;

    @Test
    void calls_get_their_own_spans_in_the_current_trace() throws IOException {
        List<String> parents = new CopyOnWriteArrayList<>();
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/", exchange -> {
            parents.add(String.valueOf(exchange.getRequestHeaders().getFirst("traceparent")));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        node.start();
        Gramme.Builder builder = Gramme.builder(
                        "http://127.0.0.1:" + node.getAddress().getPort())
                .tracing(false);
        customizers.forEach(customizer -> customizer.customize("default", builder));
        Span span = tracer.spanBuilder("checkout").startSpan();

        try (Gramme gramme = builder.connect()) {
            try (Scope scope = span.makeCurrent()) {
                gramme.isReady();
                gramme.async().isReady().toCompletableFuture().join();
            }
            gramme.isReady();
        } finally {
            node.stop(0);
        }

        assertThat(parents).hasSize(3).doesNotHaveDuplicates().endsWith("null");
        assertThat(parents.subList(0, 2))
                .allMatch(parent -> parent.contains(span.getSpanContext().getTraceId()));
    }
}
