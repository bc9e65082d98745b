package dev.gramme.it.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.Top;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.tracing.OtlpReceiver.Span;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Two nodes that send their spans to a receiver of this test, and for which every request counts as slow. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class TopAndTracingIT {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String CALLER = "00f067aa0ba902b7";

    @TempDir
    private static Path directory;

    private static OtlpReceiver receiver;
    private static TestCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        receiver = new OtlpReceiver();
        Path config = Files.writeString(directory.resolve("traced.properties"), """
                quarkus.otel.bsp.schedule.delay=50ms
                quarkus.otel.traces.sampler.arg=0
                quarkus.otel.exporter.otlp.headers=Authorization=Basic dummy==
                """);
        cluster = TestCluster.start(
                directory,
                2,
                "--replicas=2",
                "--partitions=8",
                "--dynamodb=true",
                "--slow-request=0",
                "--otlp-endpoint=" + receiver.url(),
                "--config=" + config);
        Members.awaitAllUp(cluster);
        node = cluster.node("n1");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        receiver.close();
    }

    @AfterEach
    void only_sampled_requests_have_spans_and_none_has_a_key_or_a_value() {
        assertThat(receiver.allBytes).doesNotContain("private");
        assertThat(receiver.spans).noneMatch(span -> span.parentId().isEmpty());
    }

    private static String newTrace() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    private static String parent(String trace) {
        return "00-" + trace + "-" + CALLER + "-01";
    }

    /** The spans of a request's waits are sent before its own. */
    private static Span awaitSpan(String trace, String name) {
        return Awaitility.await("the span " + name)
                .atMost(SOON)
                .until(
                        () -> receiver.spans.stream()
                                .filter(span -> span.traceId().equals(trace)
                                        && span.name().equals(name))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static List<Span> waitsOf(Span request) {
        return receiver.spans.stream()
                .filter(span -> span.parentId().equals(request.id()))
                .toList();
    }

    private static Top top() throws IOException {
        return Json.read(node.get("/v1/cluster/top").body().getBytes(StandardCharsets.UTF_8), Top.class);
    }

    @Test
    void a_trace_continues_through_the_direct_route_the_framework_and_dynamodbs_api() {
        String trace = newTrace();
        String key = "/v1/kv/carts/private-key";
        node.send(key, request -> request.header("traceparent", "malformed"));
        node.put(key, "private value", "traceparent", parent(trace));
        node.send(key, request -> request.header("traceparent", parent(trace)));
        node.send(key, request -> request.header("traceparent", parent(trace)).DELETE());
        try (DynamoDbClient dynamo = DynamoDb.at(node, "any", "any")) {
            DynamoDb.insist(() -> dynamo.createTable(DynamoDb.simpleTable("carts", false)));
            // The table must serve before the traced call, or the first span would be that of a refusal.
            DynamoDb.insist(() ->
                    dynamo.putItem(put -> put.tableName("carts").item(Map.of("id", DynamoDb.s("first")))));
            DynamoDb.insist(() -> dynamo.putItem(put -> put.tableName("carts")
                    .item(Map.of("id", DynamoDb.s("private-key")))
                    .overrideConfiguration(call -> call.putHeader("traceparent", parent(trace)))));
        }

        for (String operation : List.of("put", "get", "delete", "PutItem")) {
            Span span = awaitSpan(trace, operation);
            assertThat(span.parentId()).isEqualTo(CALLER);
            assertThat(span.attributes())
                    .containsEntry("db.collection.name", "carts")
                    .containsEntry("service.name", "gramme")
                    .containsEntry("service.instance.id", "n1");
            assertThat(waitsOf(span)).extracting(Span::name).contains("wait queue");
        }
        assertThat(receiver.authorizations).containsOnly("Basic dummy==");
        assertThat(node.get("/q/metrics").body())
                .contains("gramme_dynamodb_request_seconds_count{operation=\"PutItem\"");
    }

    @Test
    void the_slow_log_and_the_trace_name_the_replica_that_does_not_answer() {
        // On an overloaded machine, the node may be declared down before the read arrives.
        Awaitility.await()
                .atMost(SOON.multipliedBy(3))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    String trace = newTrace();
                    Top top = readWhilePaused(cluster.node("n2"), trace);

                    assertThat(top.silentNodes()).containsExactly("n2");
                    List<Top.Waited> logged = top.slowRequests().stream()
                            .filter(slow -> trace.equals(slow.traceId()))
                            .flatMap(slow -> slow.waits().stream())
                            .toList();
                    assertThat(logged).first().extracting(Top.Waited::nodes).isEqualTo(List.of("n2"));
                    Span waited = awaitSpan(trace, "wait replica");
                    assertThat(waited.attributes()).containsEntry("gramme.replicas", "n2");
                    assertEquals(logged.getFirst().millis(), waited.millis(), 0.01);
                });
    }

    private static Top readWhilePaused(TestNode replica, String trace) throws IOException {
        replica.pause();
        try {
            node.send("/v1/kv/carts/k?r=2&timeout=300", request -> request.header("traceparent", parent(trace)));
            return top();
        } finally {
            replica.resume();
            Members.awaitAllUp(cluster);
        }
    }

    @Test
    void top_shows_the_hot_key_of_another_nodes_clients() {
        Awaitility.await().atMost(SOON).untilAsserted(() -> {
            for (int i = 0; i < 20; i++) {
                cluster.node("n2").get("/v1/kv/news/headline");
            }
            assertThat(Program.run(directory, "top", "--url", node.url()).out())
                    .containsPattern("BUSIEST BUCKETS.*\nnews ")
                    .containsPattern("HOTTEST KEYS.*\nnews/headline ")
                    .contains("get news/headline");
        });
    }

    @Test
    void without_an_endpoint_quarkus_properties_send_nothing(@TempDir Path own) throws Exception {
        String trace = newTrace();
        Path config = Files.writeString(own.resolve("untraced.properties"), """
                quarkus.otel.sdk.disabled=false
                quarkus.otel.exporter.otlp.protocol=http/protobuf
                quarkus.otel.exporter.otlp.endpoint=%s
                """.formatted(receiver.url()));
        try (TestCluster untraced = TestCluster.start(own, 1, "--replicas=1", "--partitions=8", "--config=" + config)) {
            untraced.node("n1").put("/v1/kv/carts/k", "v", "traceparent", parent(trace));
            // A node that stops sends the spans that it still has.
            untraced.node("n1").stop();
        }

        assertThat(receiver.spans).noneMatch(span -> span.traceId().equals(trace));
    }
}
