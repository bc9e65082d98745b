package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.client.Bucket;
import dev.gramme.client.Feed;
import dev.gramme.client.Gramme;
import dev.gramme.http.RestServer;
import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.loops.ChangesLoop;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.testing.FreePorts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Streams of changes when a node stops or is alone, and when a reader stalls or loses its key. */
@Tag("slow")
@Timeout(120)
class ChangesInTroubleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SECRET = "the-secret-of-a-reader-0123456789-0123456789";

    @TempDir
    Path directory;

    private final List<Vertx> toClose = new ArrayList<>();

    @AfterEach
    void close() {
        toClose.forEach(
                vertx -> vertx.close().toCompletionStage().toCompletableFuture().join());
    }

    private static Bucket<String> streamed(Gramme gramme) {
        gramme.configure("b", Map.of("changes", "keys"));
        return gramme.bucket("b", String.class);
    }

    private static void put(InProcessNode node, String key) {
        Content value = Content.value(Bytes.utf8("v"), "text/plain").withIdempotencyKey(Bytes.utf8(key));
        PutCommand put = new PutCommand(Key.of("b", key), CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT);
        assertThat(node.coordinator().put(put).await().atMost(TIMEOUT)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_stopping_node_waits_for_its_outbox() {
        RestServer server = new RestServer(directory);
        Gauge outbox = server.meters().get("gramme.index.debts").gauge();
        try (server) {
            beginStream(server.node());
            // In a new JVM, the first page may take longer than a stopping node waits.
            put(server.node(), "first");
            Awaitility.await().atMost(TIMEOUT).until(() -> outbox.value() == 0);
            put(server.node(), "last");
        }

        assertThat(outbox.value()).isZero();
    }

    private static void beginStream(InProcessNode node) {
        BucketProperties bucket = BucketProperties.builder("b").quorums(1, 1).stream(new ChangeStream(false, 1, 0))
                .build();
        node.buckets().set(bucket, BucketProperty.timed()).await().atMost(TIMEOUT);
    }

    @Test
    void without_a_majority_writes_go_on_and_the_lag_grows() {
        MeterRegistry meters = new SimpleMeterRegistry();
        List<Integer> ports = FreePorts.next(4);
        try (InProcessNode first = member(1, ports, meters)) {
            try (InProcessNode second = member(2, ports, new SimpleMeterRegistry())) {
                second.awaitReady();
                first.awaitReady();
                beginStream(first);
            }
            assertThat(first.changesLagMillis()).isZero();

            put(first, "alone");

            Awaitility.await().atMost(TIMEOUT).until(() -> first.changesLagMillis() > 900);
            assertThat(meters.get("gramme.changes.lag.seconds").gauge().value()).isBetween(0.9, 120.0);
        }
    }

    private InProcessNode member(int number, List<Integer> ports, MeterRegistry meters) {
        Map<String, String> settings = Map.ofEntries(
                Map.entry("node-id", "n" + number),
                Map.entry("members", "n1=127.0.0.1:" + ports.get(0) + ",n2=127.0.0.1:" + ports.get(1)),
                Map.entry("bridge", "127.0.0.1:" + ports.get(number - 1)),
                Map.entry("replicas", "2"),
                Map.entry("partitions", "8"),
                Map.entry("data", directory.resolve("n" + number).toString()));
        NodeConfig config = new NodeConfig(setting -> NodeConfig.Given.of(settings.get(setting.name()), "test"));
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
        toClose.add(vertx);
        return new InProcessNode(config, "127.0.0.1:" + ports.get(number + 1), vertx, meters);
    }

    @Test
    void a_revoked_key_gets_no_further_event_and_its_response_ends() throws IOException {
        try (RestServer server = new RestServer(directory)) {
            beginStream(server.node());
            change(
                    server,
                    new AccessKeyChange.Install(
                            AccessKey.ofDisk(Grant.everything("first"), SecretText.hash("first"), 0), false));
            change(server, new AccessKeyChange.Add(Grant.everything("reader"), SecretText.hash(SECRET), ""));
            try (Socket reader = subscribe(server)) {
                Iterator<String> events = events(reader).iterator();
                put(server.node(), "before");
                assertThat(events.next()).contains("\"key\":\"before\"");

                change(server, new AccessKeyChange.Remove("reader"));
                put(server.node(), "after");

                assertThat(events).isExhausted();
            }
        }
    }

    private static void change(RestServer server, AccessKeyChange change) {
        assertThat(server.node()
                        .accessKeys()
                        .change(change)
                        .await()
                        .atMost(TIMEOUT)
                        .refusal())
                .isEmpty();
        server.node().accessKeys().compare(true).await().atMost(TIMEOUT);
    }

    /** The buffers of a connection hold a few MiB, so they are full long before the last value. */
    @Test
    void a_stalled_reader_holds_up_nobody_and_nothing_is_read_for_it_until_it_goes_on() throws IOException {
        int values = 40;
        try (RestServer server = new RestServer(directory);
                Gramme gramme = Gramme.connect(server.url())) {
            Bucket<String> bucket = streamed(gramme);
            Iterator<Feed.Event<String>> others =
                    bucket.changes().after(bucket.changes().now()).iterator();
            try (Socket stalled = subscribe(server)) {
                long before = reads(server);
                for (int i = 0; i < values; i++) {
                    bucket.putBlind("k" + i, "x".repeat(1_000_000));
                    assertThat(others.next().key()).isEqualTo("k" + i);
                }

                assertThat(reads(server) - before - values)
                        .as("answers for the stalled reader")
                        .isBetween(1L, values / 2L);
                assertThat(events(stalled).limit(values).count()).isEqualTo(values);
            }
        }
    }

    private static long reads(RestServer server) {
        return server.meters()
                .get("gramme.request")
                .tag("operation", "changes")
                .timer()
                .count();
    }

    /** Asks for server-sent events, and takes only the status. The connection ends with the response. */
    private static Socket subscribe(RestServer server) throws IOException {
        Socket socket = new Socket("127.0.0.1", URI.create(server.url()).getPort());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        String request = "GET /v1/changes/b?after=now HTTP/1.1\r\nHost: node\r\nConnection: close\r\n"
                + "Accept: text/event-stream\r\nAuthorization: Bearer " + SECRET + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        return socket;
    }

    private static Stream<String> events(Socket reader) throws IOException {
        return new BufferedReader(new InputStreamReader(reader.getInputStream(), StandardCharsets.UTF_8))
                .lines()
                .filter(line -> line.startsWith("data: {\"key\""));
    }

    @Test
    void a_history_does_not_begin_while_values_may_exceed_four_mebibytes() {
        try (RestServer server = new RestServer(directory, Map.of("limits.value-bytes", "5m"));
                Gramme gramme = Gramme.connect(server.url())) {
            assertThatThrownBy(() -> gramme.configure("b", Map.of("consistency", "strong", "changes", "history")))
                    .hasMessageContaining("--limits-value-bytes");

            gramme.configure("b", Map.of("consistency", "strong", "changes", "keys"));
        }
    }

    @Test
    void a_browser_that_resumes_at_a_node_in_trouble_is_told_to_reconnect() throws Exception {
        try (RestServer server = new RestServer(directory);
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            ((ChangesLoop) server.node().changes()).stopReaders();
            HttpRequest.Builder resume = HttpRequest.newBuilder(URI.create(server.url() + "/v1/changes/b"))
                    .header("Last-Event-ID", "w8ikpd9agow-0-2-0");
            assertThat(http.send(resume.build(), BodyHandlers.ofString()).statusCode())
                    .isEqualTo(503);

            HttpResponse<String> events =
                    http.send(resume.header("Accept", "text/event-stream").build(), BodyHandlers.ofString());

            assertThat(events.statusCode()).isEqualTo(200);
            assertThat(events.body()).isEqualTo(": status 503\nretry: 1000\n\n");
        }
    }
}
