package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Gramme;
import dev.gramme.client.Nodes;
import dev.gramme.client.OutcomeUnknownException;
import dev.gramme.client.Range;
import dev.gramme.client.RequestFailedException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java client against servers that fail as a test wants. */
class FailoverTest {
    private static final Change INCREMENT = Change.increment("/n", 1);
    private static final Reply WRITTEN = Reply.json("[{\"status\":204}]");

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final Gramme gramme = Gramme.connect(first.url(), second.url());
    private final Bucket<String> bucket = gramme.bucket("b", String.class);
    private final List<JsonArray> batches = new CopyOnWriteArrayList<>();

    FailoverTest() throws IOException {
        first.takesPutsAsBatches = second.takesPutsAsBatches = true;
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        gramme.close();
    }

    private void answerBatches(Function<JsonArray, Reply> answer) {
        first.batches = second.batches = request -> {
            JsonArray batch = new JsonArray(request.body());
            batches.add(batch);
            return answer.apply(batch);
        };
    }

    /** The last reply is repeated. */
    private void answerInTurn(Reply... replies) {
        AtomicInteger next = new AtomicInteger();
        answerBatches(batch -> replies[Math.min(next.getAndIncrement(), replies.length - 1)]);
    }

    private static Reply refused(int status) {
        return Reply.json("[{\"status\":" + status + ",\"problem\":{\"outcome\":\"failed\"}}]");
    }

    @Test
    void all_attempts_of_a_write_are_the_same_and_the_next_write_has_another_idempotency_key() {
        answerInTurn(Reply.lost(), Reply.of(502, "proxy"), Reply.of(200, "another server"), refused(503), WRITTEN);
        bucket.patch("k", INCREMENT);
        assertThat(batches).hasSize(5).containsOnly(batches.getFirst());
        bucket.patch("k", INCREMENT);
        assertThat(batches.getLast()).isNotEqualTo(batches.getFirst());
    }

    @Test
    void a_lone_put_is_a_plain_request_unless_a_proxy_might_change_it() {
        first.takesPutsAsBatches = false;
        first.answering(request -> first.asked.size() == 1 ? Reply.of(200, "another server") : Reply.of(204, ""));
        second.close();
        answerInTurn(WRITTEN);

        List.of("k", "..", "a/b", "é".repeat(500)).forEach(key -> bucket.put(key, "v"));
        bucket.withMetadata(Map.of("under_score", " padded ")).put("k", "v");

        assertThat(batches).hasSize(4);
        assertThat(first.uris()).hasSize(2).allMatch(uri -> uri.startsWith("PUT /v1/kv/b/k?"));
        assertThat(first.asked).allMatch(put -> put.header("If-None-Match").equals("\"none\""));
    }

    @Test
    void a_refusal_means_failed_only_if_no_attempt_was_lost() {
        answerInTurn(refused(503), refused(403));
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(RequestFailedException.class);
        answerInTurn(Reply.lost(), refused(403));
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void a_failed_condition_settles_a_lost_attempt_only_in_a_strong_bucket() {
        List.of(first, second)
                .forEach(node -> node.answering(request -> request.uri().startsWith("/v1/kv")
                        ? Reply.problem(404, "key-not-found", "")
                        : Reply.json(
                                "{\"consistency\":\"" + request.uri().substring("/v1/buckets/".length()) + "\"}")));
        answerInTurn(Reply.lost(), refused(412));
        assertThatThrownBy(() -> gramme.bucket("strong", String.class).patch("k", INCREMENT))
                .isInstanceOf(ConditionFailedException.class);
        answerInTurn(Reply.lost(), refused(412), WRITTEN);
        assertThatThrownBy(() -> gramme.bucket("eventual", Integer.class).update("k", 0, n -> n + 1))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void a_write_that_reaches_no_node_has_failed() {
        first.close();
        try (Gramme alone =
                Gramme.builder(first.url()).timeout(Duration.ofMillis(300)).connect()) {
            assertThat(alone.isReady()).isFalse();
            assertThatThrownBy(() -> alone.bucket("b", String.class).put("k", "v"))
                    .isInstanceOf(RequestFailedException.class)
                    .hasMessageContaining(first.url())
                    .hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    @Tag("slow")
    void a_node_that_stops_in_the_middle_of_a_response_is_given_up_and_avoided() throws Exception {
        second.answering(Reply.of(200, "value"));
        List<Socket> connections = new CopyOnWriteArrayList<>();
        try (ServerSocket stalling = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Gramme client = Gramme.connect("http://127.0.0.1:" + stalling.getLocalPort(), second.url())) {
            Thread.ofVirtual().start(() -> sendHalfResponses(stalling, connections));
            IntStream.range(0, 6)
                    .forEach(i -> assertThat(client.bucket("b", String.class).get("k"))
                            .contains("value"));
            assertThat(connections).hasSize(1);
            connections.getFirst().close();
        }
    }

    private static void sendHalfResponses(ServerSocket server, List<Socket> connections) {
        try {
            while (true) {
                connections.add(server.accept());
                connections.getLast().getInputStream().read();
                connections
                        .getLast()
                        .getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf".getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Test
    void a_404_of_a_proxy_is_not_a_missing_key() {
        List.of(first, second).forEach(node -> node.answering(Reply.of(404, "no route")));
        assertThatThrownBy(() -> bucket.get("k"))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("404");
    }

    @Test
    void concurrent_writes_share_batches_and_keep_their_own_outcomes() throws Exception {
        int calls = 200;
        var seen = ConcurrentHashMap.<String>newKeySet();
        var idempotencyKeys = ConcurrentHashMap.<String>newKeySet();
        CompletableFuture<Void> allSent = new CompletableFuture<>();
        answerBatches(batch -> {
            JsonArray answers = new JsonArray();
            for (int i = 0; i < batch.size(); i++) {
                String key = batch.getJsonObject(i).getString("key");
                idempotencyKeys.add(batch.getJsonObject(i).getString("idempotencyKey"));
                boolean isUnknown = seen.add(key) && key.endsWith("00");
                answers.add(new JsonObject().put("status", isUnknown ? 503 : key.endsWith("7") ? 403 : 204));
            }
            if (seen.size() == calls) {
                allSent.complete(null);
            }
            allSent.join(); // Requests that are stuck must not hold up the other calls.
            return Reply.json(answers.encode());
        });
        List<Future<?>> writes = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, calls).forEach(i -> writes.add(threads.submit(() -> bucket.put("k" + i, "v"))));
        }
        for (int i = 0; i < calls; i++) {
            assertThat(writes.get(i).state()).isEqualTo(i % 10 == 7 ? Future.State.FAILED : Future.State.SUCCESS);
        }
        assertThat(idempotencyKeys).hasSize(calls);
        assertThat(batches).anyMatch(batch -> batch.size() > 1).allMatch(batch -> batch.size() <= 100);
    }

    @Test
    void only_the_open_operations_of_a_batch_are_sent_again() {
        answerInTurn(
                Reply.json("[{\"status\":200,\"text\":\"1\"},{\"status\":413},{\"status\":504}]"),
                Reply.json("[{\"status\":200,\"text\":\"2\"},{\"status\":200,\"text\":\"3\"}]"));
        assertThat(bucket.getAll(List.of("a", "b", "c")).values()).containsExactly("1", "2", "3");
    }

    @Test
    void pages_are_read_when_they_are_needed_also_below_the_path_of_a_proxy() {
        String entry = "{\"key\":\"k\",\"siblings\":[{\"text\":\"v\"}]}";
        first.answering(request -> Reply.json(
                request.uri().contains("cursor")
                        ? "{\"keys\":[" + entry + "],\"next\":\"/store/v1/kv/b?cursor=2\"}"
                        : "{\"keys\":[],\"next\":\"/store/v1/kv/b?cursor=1\"}"));
        try (Gramme proxied =
                Gramme.builder(first.url() + "/store/").strict(true).connect()) {
            Iterator<Bucket.Entry<String>> entries =
                    proxied.bucket("b", String.class).list(Range.all()).iterator();
            assertThat(first.asked).isEmpty();
            assertThat(entries.next().value()).isEqualTo("v");
        }
        assertThat(first.uris())
                .containsExactly("GET /store/v1/kv/b?values=true&quorum=strict", "GET /store/v1/kv/b?cursor=1");
    }

    @Test
    void each_request_has_the_latest_token_and_no_message_shows_a_secret() {
        first.answering(Reply.of(200, "value"));
        AtomicInteger tokens = new AtomicInteger();
        try (Gramme client =
                Gramme.builder(first.url()).token(() -> "t" + tokens.get()).connect()) {
            while (tokens.incrementAndGet() <= 2) {
                client.bucket("b", String.class).get("k");
            }
        }
        assertThat(first.asked)
                .map(request -> request.header("Authorization"))
                .containsExactly("Bearer t1", "Bearer t2");

        try (Gramme client = Gramme.builder(first.url())
                .key("sesame\nsesame")
                .timeout(Duration.ofMillis(300))
                .connect()) {
            assertThatThrownBy(() -> client.bucket("b", String.class).put("k", "v"))
                    .isInstanceOf(RequestFailedException.class)
                    .hasMessageContaining("HTTP can't carry")
                    .hasMessageNotContaining("sesame");
        }
        assertThatThrownBy(() -> Gramme.connect("ftp://ann:sesame@host")).hasMessageContaining("'ftp://host'");
    }

    @Test
    void a_file_without_a_ca_is_refused(@TempDir Path directory) throws IOException {
        Path empty = Files.createFile(directory.resolve("ca.crt"));
        assertThatThrownBy(() -> Gramme.builder(first.url()).ca(empty))
                .hasMessageContaining("ca.crt can't be read as a CA");
    }

    @Test
    void an_interrupt_ends_a_write_in_flight_as_unknown_and_keeps_later_ones_from_being_sent() {
        Thread caller = Thread.currentThread();
        CompletableFuture<Reply> late = new CompletableFuture<>();
        answerBatches(batch -> {
            caller.interrupt();
            return late.join();
        });
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(RequestFailedException.class);
        assertThat(Thread.interrupted()).isTrue();
        late.complete(WRITTEN);
        assertThat(batches).hasSize(1);
    }

    @Test
    void calls_share_no_batch_with_another_token_or_bucket() {
        int calls = 200;
        List<String> sent = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> allSent = new CompletableFuture<>();
        first.batches = request -> {
            JsonArray batch = new JsonArray(request.body());
            String lane = request.header("Authorization") + " "
                    + batch.getJsonObject(0).getString("bucket");
            batch.forEach(each -> sent.add(lane + " = " + ((JsonObject) each).getString("text")));
            if (sent.size() >= calls) {
                allSent.complete(null);
            }
            allSent.join();
            return Reply.json(
                    Collections.nCopies(batch.size(), "{\"status\":204}").toString());
        };
        ThreadLocal<String> user = new ThreadLocal<>();

        try (Gramme client = Gramme.builder(first.url()).token(user::get).connect();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, calls)
                    .forEach(i -> threads.execute(() -> {
                        user.set("user" + i % 2);
                        client.bucket("b" + i % 3, String.class).put("k" + i, "Bearer " + user.get() + " b" + i % 3);
                    }));
        }

        assertThat(sent).hasSizeGreaterThanOrEqualTo(calls).allMatch(each -> each.matches("(.*) = \\1"));
    }

    @Test
    void a_bucket_that_has_its_properties_is_configured_although_the_change_is_refused() {
        List.of(first, second)
                .forEach(node -> node.answering(request -> request.method().equals("GET")
                        ? Reply.json("{\"consistency\":\"strong\"}")
                        : Reply.of(403, "")));

        gramme.configure("b", Map.of("consistency", "strong"));

        assertThatThrownBy(() -> gramme.configure("b", Map.of("consistency", "strong", "records", true)))
                .isInstanceOf(RequestFailedException.class);
    }

    @Test
    void a_transaction_gets_its_share_of_a_long_timeout() {
        first.answering(WRITTEN);
        try (Gramme withLongTimeout =
                Gramme.builder(first.url()).timeout(Duration.ofMinutes(1)).connect()) {
            withLongTimeout.transaction().delete(bucket, "k").commit();
        }

        assertThat(first.uris()).containsExactly("POST /v1/transactions?timeout=12000");
    }

    @Test
    void a_binary_key_is_not_listed_as_another_key() {
        List.of(first, second)
                .forEach(node -> node.answering(
                        Reply.json("{\"keys\":[{\"keyBase64\":\"/w==\",\"siblings\":[{\"text\":\"v\"}]}]}")));

        assertThatThrownBy(() -> bucket.list(Range.all()).toList()).hasMessageContaining("/w==");
    }

    @Test
    void another_site_is_asked_only_when_the_own_one_fails() {
        first.answering(Reply.of(200, "near"));
        second.answering(Reply.of(200, "far"));
        try (Gramme client = Gramme.builder(first.url()).remote(second.url()).connect()) {
            Bucket<String> texts = client.bucket("b", String.class);
            IntStream.range(0, 4).forEach(i -> assertThat(texts.get("k")).contains("near"));
            first.close();
            assertThat(texts.get("k")).contains("far");
        }
    }

    @Test
    void one_string_may_name_several_nodes() {
        first.close();
        second.answering(Reply.of(200, "value"));
        try (Gramme client = Gramme.connect(
                first.url().replace("//", "//ann:a,b@") + ", " + second.url().replace("http", "HTTP") + "/,")) {
            assertThat(client.isReady()).isTrue();
            assertThat(client.bucket("b", String.class).get("k")).contains("value");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://shop_gramme:8080,underscore",
        "http://::1:8080,brackets",
        "localhost:8080,http://HOST:PORT",
        "http://localhost:80800,http://HOST:PORT",
        "http://ann:sesame/1@localhost,percent-encode"
    })
    void a_wrong_address_is_refused_with_its_cause(String url, String advice) {
        assertThatThrownBy(() -> Gramme.connect(url))
                .hasMessageContaining(advice)
                .hasMessageNotContaining("sesame");
    }

    @Test
    void an_unknown_host_is_named() {
        Throwable ofJava = new ConnectException().initCause(new UnresolvedAddressException());

        assertThat(Nodes.describe("http://gramme:8080", ofJava)).isEqualTo("the host name gramme is unknown");
    }

    @Test
    void a_large_value_passes_a_proxy_that_allows_one_mebibyte() {
        first.takesPutsAsBatches = second.takesPutsAsBatches = false;
        String quotes = "\"".repeat(800_000);
        answerInTurn(Reply.of(413, "<html>"));
        List.of(first, second)
                .forEach(node -> node.answering(request -> request.method().equals("GET")
                        ? Reply.of(
                                200, quotes, "Gramme-Expires: " + Instant.now().plusSeconds(600))
                        : Reply.of(
                                request.body().length() == 800_000 && request.header("Gramme-Ttl") != null ? 204 : 400,
                                "")));

        gramme.bucket("b", byte[].class).expiringAfter(Duration.ofHours(1)).put("k", new byte[800_000]);
        bucket.expiringAfter(Duration.ofHours(1)).putAll(Map.of("k", quotes, "other", quotes));
        assertThat(batches).isEmpty();
        assertThat(bucket.update("k", "", text -> text)).isEqualTo(quotes);
    }

    @Test
    void a_strong_patch_whose_result_is_lost_returns_no_later_value() {
        List.of(first, second)
                .forEach(node -> node.answering(request -> request.method().equals("GET")
                        ? Reply.json("{\"consistency\":\"strong\"}")
                        : Reply.of(204, "")));

        assertThatThrownBy(() -> bucket.patchAndGet("k", INCREMENT))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("was applied");
    }
}
