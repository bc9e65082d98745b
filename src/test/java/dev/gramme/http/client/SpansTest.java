package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.RequestFailedException;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpansTest {
    @AutoClose
    private final FakeNode node = new FakeNode().answering(Reply.of(200, "v"));

    private final List<SpanData> spans = new CopyOnWriteArrayList<>();

    SpansTest() throws IOException {}

    @BeforeEach
    @AfterEach
    void reset() {
        GlobalOpenTelemetry.resetForTest();
    }

    private void setUpOpenTelemetry(Sampler sampler) {
        SpanExporter exporter = new SpanExporter() {
            @Override
            public CompletableResultCode export(Collection<SpanData> ended) {
                spans.addAll(ended);
                return flush();
            }

            @Override
            public CompletableResultCode flush() {
                return CompletableResultCode.ofSuccess();
            }

            @Override
            public CompletableResultCode shutdown() {
                return flush();
            }
        };
        OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setSampler(sampler)
                        .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                        .build())
                .buildAndRegisterGlobal();
    }

    private @Nullable String headerOfGet(Gramme.Builder builder) {
        try (Gramme gramme = builder.connect()) {
            gramme.bucket("b", String.class).get("k");
        }
        return node.asked.getLast().header("traceparent");
    }

    @Test
    void calls_get_spans_even_if_the_client_was_used_before_the_setup() {
        try (Gramme gramme = Gramme.connect(node.url())) {
            Bucket<String> bucket = gramme.bucket("b", String.class);
            bucket.get("k");
            setUpOpenTelemetry(Sampler.alwaysOn());
            Span parent = GlobalOpenTelemetry.getTracer("test")
                    .spanBuilder("checkout")
                    .startSpan();
            inSpan(parent, () -> bucket.async().get("k")).toCompletableFuture().join();
            node.answering(Reply.of(403, ""));
            assertThatThrownBy(() -> bucket.read("k")).isInstanceOf(RequestFailedException.class);

            assertThat(spans)
                    .map(span -> span.getName() + ' ' + span.getStatus().getStatusCode())
                    .containsExactly("get b UNSET", "read b ERROR");
            assertThat(spans.getFirst().getParentSpanContext()).isEqualTo(parent.getSpanContext());
            assertThat(node.asked.get(1).header("traceparent"))
                    .contains(spans.getFirst().getSpanId());
        }
    }

    @Test
    void an_application_can_turn_spans_off_or_send_its_own_header() {
        setUpOpenTelemetry(Sampler.alwaysOn());

        assertThat(headerOfGet(Gramme.builder(node.url()).tracing(false))).isNull();
        assertThat(headerOfGet(Gramme.builder(node.url()).headers(() -> Map.of("Traceparent", "own"))))
                .isEqualTo("own");
        assertThat(spans).isEmpty();
    }

    @Test
    void an_unsampled_call_has_no_header_that_would_keep_it_out_of_batches() {
        setUpOpenTelemetry(Sampler.alwaysOff());
        Span parent =
                GlobalOpenTelemetry.getTracer("test").spanBuilder("checkout").startSpan();

        assertThat(headerOfGet(Gramme.builder(node.url()))).isNull();
        assertThat(inSpan(parent, () -> headerOfGet(Gramme.builder(node.url()))))
                .isNull();
    }

    @Test
    void without_an_sdk_only_a_sampled_parent_is_passed_on() {
        String trace = "1".repeat(32);
        List<String> headers = Stream.of(TraceFlags.getSampled(), TraceFlags.getDefault())
                .map(flags -> Span.wrap(SpanContext.create(trace, "2".repeat(16), flags, TraceState.getDefault())))
                .map(parent -> inSpan(parent, () -> headerOfGet(Gramme.builder(node.url()))))
                .toList();

        assertThat(headers).containsExactly("00-" + trace + "-2222222222222222-01", null);
    }

    @Test
    void a_callback_runs_in_the_span_of_its_caller() {
        setUpOpenTelemetry(Sampler.alwaysOn());
        Span parent =
                GlobalOpenTelemetry.getTracer("test").spanBuilder("checkout").startSpan();
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        node.answering(asked -> reply.join());
        try (Gramme gramme = Gramme.connect(node.url())) {
            var current = inSpan(
                            parent,
                            () -> gramme.bucket("b", String.class).async().get("k"))
                    .thenApply(value -> Span.current());
            reply.complete(Reply.of(200, "v"));

            assertThat(current.toCompletableFuture().join()).isSameAs(parent);
        }
    }

    private static <T> T inSpan(Span span, Supplier<T> work) {
        return Context.root().with(span).wrapSupplier(work).get();
    }
}
