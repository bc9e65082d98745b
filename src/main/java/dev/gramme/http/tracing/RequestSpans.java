package dev.gramme.http.tracing;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.traffic.RequestTrace;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports a request that has ended to OpenTelemetry. While it runs, a request only notes in its {@link RequestTrace}
 * what it waits for, such as replicas. This class turns that into one span for the request, with a child span for each
 * wait. Spans name no key and hold no value.
 */
@Singleton
public final class RequestSpans {
    private static final class Headers implements TextMapGetter<HttpServerRequest> {
        @Override
        public Iterable<String> keys(HttpServerRequest request) {
            return request.headers().names();
        }

        @Override
        public @Nullable String get(@Nullable HttpServerRequest request, String name) {
            return request == null ? null : request.getHeader(name);
        }
    }

    /** Null if tracing is off. */
    private final @Nullable Tracer tracer;

    @Inject
    RequestSpans(NodeConfig config, OpenTelemetry telemetry) {
        this(config.isGiven(Settings.OTLP_ENDPOINT) ? telemetry.getTracer("dev.gramme") : null);
    }

    private RequestSpans(@Nullable Tracer tracer) {
        this.tracer = tracer;
    }

    public static RequestSpans off() {
        return new RequestSpans(null);
    }

    /**
     * @param status 0 if the client has disconnected
     * @return the id of the trace; null if the request is not traced
     */
    public @Nullable String record(
            HttpServerRequest request, String operation, int status, RequestTrace trace, long endedNanos) {
        if (tracer == null) {
            return null;
        }
        Instant began = Instant.now().minusNanos(System.nanoTime() - trace.beganNanos());
        Context caller = W3CTraceContextPropagator.getInstance().extract(Context.root(), request, new Headers());
        Span span = tracer.spanBuilder(operation)
                .setParent(caller)
                .setSpanKind(SpanKind.SERVER)
                .setStartTimestamp(began)
                .startSpan();
        if (!span.isRecording()) {
            return null;
        }
        span.setAttribute("db.system.name", "gramme")
                .setAttribute("db.operation.name", operation)
                .setAttribute("http.request.method", request.method().name());
        Optional.ofNullable(trace.collection()).ifPresent(name -> span.setAttribute("db.collection.name", name));
        setStatus(span, status);
        for (RequestTrace.Waited waited : trace.waits()) {
            recordWait(tracer, caller.with(span), waited, began.plusNanos(waited.firstNanos() - trace.beganNanos()));
        }
        span.end(began.plusNanos(endedNanos - trace.beganNanos()));
        return span.getSpanContext().getTraceId();
    }

    /** The details of an error are left out, because they may quote the request. */
    private static void setStatus(Span span, int status) {
        if (status == 0) {
            span.setStatus(StatusCode.ERROR, "the client disconnected before the response");
        } else {
            span.setAttribute("http.response.status_code", status)
                    .setStatus(status >= 500 ? StatusCode.ERROR : StatusCode.UNSET);
        }
    }

    private static void recordWait(Tracer tracer, Context request, RequestTrace.Waited waited, Instant began) {
        Wait cause = waited.cause();
        Span span = tracer.spanBuilder("wait " + cause.kind().text())
                .setParent(request)
                .setStartTimestamp(began)
                .startSpan();
        if (!cause.nodes().isEmpty()) {
            span.setAttribute(
                    "gramme.replicas", cause.nodes().stream().map(NodeId::name).collect(Collectors.joining(",")));
        }
        span.end(began.plusNanos(waited.nanos()));
    }
}
