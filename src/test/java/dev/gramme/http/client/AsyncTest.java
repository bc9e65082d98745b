package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Bucket;
import dev.gramme.client.CallListener;
import dev.gramme.client.Feed;
import dev.gramme.client.Gramme;
import dev.gramme.client.Range;
import dev.gramme.client.RequestFailedException;
import io.smallrye.mutiny.helpers.test.AssertSubscriber;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stages, publishers and the end of a client, against a node that answers when the test wants. */
@Timeout(60)
class AsyncTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ENTRY = "{\"key\":\"k\",\"siblings\":[{\"text\":\"v\"}],\"position\":\"p\"}";

    private final FakeNode node = new FakeNode();
    private final CompletableFuture<Reply> late = new CompletableFuture<>();
    private final Gramme gramme = Gramme.builder(node.url()).timeout(TIMEOUT).connect();
    private final AsyncBucket<String> bucket = gramme.async().bucket("b", String.class);

    AsyncTest() throws IOException {
        node.takesPutsAsBatches = true;
        node.answering(request -> late.join());
    }

    @AfterEach
    void close() {
        late.complete(Reply.of(403, ""));
        gramme.close();
        node.close();
    }

    private void awaitRequests(int count) {
        Awaitility.await().atMost(TIMEOUT).until(() -> node.asked.size() >= count);
    }

    private static <E> AssertSubscriber<E> subscribe(Flow.Publisher<E> publisher, long demand) {
        AssertSubscriber<E> subscriber = AssertSubscriber.create(demand);
        publisher.subscribe(subscriber);
        return subscriber;
    }

    @Test
    void a_call_returns_before_its_response_and_fails_with_the_exception_itself() {
        CompletableFuture<Throwable> failure =
                bucket.get("k").handle((value, e) -> e).toCompletableFuture();
        assertThat(failure).isNotDone();

        late.complete(Reply.of(403, ""));

        assertThat(failure.join()).isInstanceOf(RequestFailedException.class);
        assertThat(bucket.get("")).isCompletedExceptionally();
    }

    @Test
    void a_burst_of_calls_is_admitted_in_turn_and_a_cancelled_one_is_never_sent() {
        Set<String> sent = ConcurrentHashMap.newKeySet();
        node.batches = request -> {
            JsonArray batch = new JsonArray(request.body());
            batch.forEach(each -> sent.add(((JsonObject) each).getString("key")));
            late.join();
            return Reply.json(
                    Collections.nCopies(batch.size(), "{\"status\":204}").toString());
        };
        List<CompletableFuture<Void>> puts = IntStream.range(0, 1_000)
                .mapToObj(i -> bucket.put("k" + i, "v").toCompletableFuture())
                .toList();

        puts.get(500).cancel(true);
        assertThat(sent).hasSizeLessThanOrEqualTo(256);
        late.complete(null);

        puts.stream().filter(put -> !put.isCancelled()).forEach(CompletableFuture::join);
        assertThat(sent).hasSize(999).doesNotContain("k500");
    }

    @Test
    void the_listener_can_tell_a_cancelled_call_from_a_failed_one() {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        try (Gramme observed = Gramme.builder(node.url())
                .timeout(TIMEOUT)
                .listener((operation, name) -> reported::complete)
                .connect()) {
            observed.async()
                    .bucket("b", String.class)
                    .get("k")
                    .toCompletableFuture()
                    .cancel(true);

            assertThat(reported.join()).isInstanceOf(CancellationException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void calls_end_although_more_callbacks_wait_for_other_calls_than_there_are_threads(boolean hasOwnExecutor) {
        node.batches = request -> late.thenApply(any -> Reply.json(
                        Collections.nCopies(new JsonArray(request.body()).size(), "{\"status\":200,\"text\":\"v\"}")
                                .toString()))
                .join();
        Gramme.Builder builder = Gramme.builder(node.url()).timeout(TIMEOUT);
        ExecutorService twoThreads =
                Executors.newFixedThreadPool(2, Thread.ofVirtual().factory());
        if (hasOwnExecutor) {
            builder.executor(twoThreads).timeout(Duration.ofMillis(500));
        }
        try (Gramme client = builder.connect()) {
            AsyncBucket<String> texts = client.async().bucket("b", String.class);
            CompletableFuture<?>[] nested = IntStream.range(0, 300)
                    .mapToObj(i -> texts.get("k" + i)
                            .thenApply(first ->
                                    texts.get("other").toCompletableFuture().join())
                            .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new);
            late.complete(Reply.of(200, "v"));

            assertThat(CompletableFuture.allOf(nested).handle((all, failure) -> hasOwnExecutor || failure == null))
                    .succeedsWithin(TIMEOUT.dividedBy(2))
                    .isEqualTo(true);
        } finally {
            twoThreads.shutdownNow();
        }
    }

    @Test
    void a_callback_that_blocks_holds_up_no_other_call_of_its_batch() {
        node.batches = request -> {
            late.join();
            return Reply.json(Collections.nCopies(new JsonArray(request.body()).size(), "{\"status\":204}")
                    .toString());
        };
        Phaser all = new Phaser(30);
        List<CompletableFuture<Void>> puts = IntStream.range(0, 30)
                .mapToObj(i -> bucket.put("k" + i, "v")
                        .thenRun(all::arriveAndAwaitAdvance)
                        .toCompletableFuture())
                .toList();

        late.complete(null);

        puts.forEach(put -> assertThat(put).succeedsWithin(TIMEOUT));
    }

    @Test
    void a_callback_may_block_on_another_call() {
        late.complete(Reply.of(200, "v"));

        assertThat(bucket.get("a")
                        .thenApply(a -> bucket.blocking().get("b"))
                        .toCompletableFuture()
                        .join())
                .contains("v");
    }

    @Test
    void a_publisher_reads_no_page_beyond_the_demand() {
        late.complete(Reply.json("{\"keys\":[" + ENTRY + ',' + ENTRY + "],\"next\":\"/v1/kv/b?cursor=1\"}"));
        AssertSubscriber<Bucket.Entry<String>> entries = subscribe(bucket.list(Range.all()), 1);

        entries.awaitItems(1, TIMEOUT).request(3).awaitItems(4, TIMEOUT);
        gramme.close();

        assertThat(node.asked).hasSize(2);
        entries.request(1).awaitFailure(TIMEOUT).assertFailedWith(RequestFailedException.class, "closed");
    }

    @Test
    void a_publisher_completes_without_further_demand_and_refuses_a_request_for_nothing() {
        late.complete(Reply.json("{\"keys\":[" + ENTRY + "]}"));
        Flow.Publisher<Bucket.Entry<String>> entries = bucket.list(Range.all());

        subscribe(entries, 1).awaitCompletion(TIMEOUT).assertItems(new Bucket.Entry<>("k", "", "v"));
        subscribe(entries, 0).request(-1).awaitFailure(TIMEOUT).assertFailedWith(IllegalArgumentException.class);
    }

    @Test
    void an_idle_follower_has_one_long_poll_for_each_shard_and_gets_the_event_of_any() {
        node.answering(request -> request.uri().contains("after=h")
                ? Reply.json("{\"changes\":[" + ENTRY + "],\"next\":\"p\"}")
                : late.join());

        AssertSubscriber<Feed.Event<String>> events =
                subscribe(bucket.changes().after("a,b,c,d,e,f,g,h"), 2).awaitItems(1, TIMEOUT);
        awaitRequests(9);

        assertThat(events.getLastItem().position()).isEqualTo("a,b,c,d,e,f,g,p");
        assertThat(node.uris()).hasSize(9).allMatch(uri -> uri.endsWith("wait=8"));
    }

    @Test
    void cancelling_a_follower_closes_its_connection() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Gramme client = Gramme.builder("http://127.0.0.1:" + server.getLocalPort())
                        .timeout(Duration.ofHours(1))
                        .connect()) {
            AssertSubscriber<?> events =
                    subscribe(client.async().bucket("b", String.class).changes().after("p"), 1);
            try (Socket poll = server.accept()) {
                poll.setSoTimeout((int) TIMEOUT.toMillis());
                assertThat(poll.getInputStream().read()).isEqualTo('G');

                events.cancel();

                assertThat(poll.getInputStream().readAllBytes()).asString().contains("after=p");
                events.assertNotTerminated();
            }
        }
    }

    @Test
    void closing_ends_followers_and_refuses_new_calls_but_lets_a_call_in_flight_finish() throws InterruptedException {
        CompletableFuture<Long> blocked = CompletableFuture.supplyAsync(
                () -> bucket.blocking().changes().after("p").count(), Thread::startVirtualThread);
        AssertSubscriber<?> waiting = subscribe(bucket.changes().after("p"), 1);
        AssertSubscriber<?> withoutDemand = subscribe(bucket.changes().after("p"), 0);
        CompletableFuture<Optional<String>> inFlight = bucket.get("k").toCompletableFuture();
        awaitRequests(3);

        Thread closing = Thread.startVirtualThread(gramme::close);

        assertThat(blocked.join()).isZero();
        waiting.awaitCompletion(TIMEOUT);
        withoutDemand.awaitCompletion(TIMEOUT);
        assertThatThrownBy(() -> bucket.blocking().put("k", "v"))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("the client is closed");
        late.complete(Reply.of(200, "v"));
        assertThat(inFlight.join()).contains("v");
        closing.join();
    }

    @Test
    void a_blocking_call_on_an_event_loop_warns_once() {
        late.complete(Reply.of(200, "v"));
        Executor loop = Thread.ofPlatform().name("vert.x-eventloop-thread-0")::start;
        Runnable get = () -> CompletableFuture.runAsync(() -> bucket.blocking().get("k"), loop)
                .join();

        assertThat(ClientWarnings.during(get)).singleElement().asString().contains("async().get()");
        assertThat(ClientWarnings.during(get)).isEmpty();
    }

    @Test
    void all_attempts_of_a_call_have_one_observation_its_headers_and_the_token_of_the_caller() {
        node.answering(request -> Reply.of(node.asked.size() == 1 ? 503 : 200, "v"));
        List<String> ended = new CopyOnWriteArrayList<>();
        CallListener tracer = (operation, name) -> new CallListener.Observation() {
            @Override
            public void ended(Throwable failure) {
                ended.add(operation + ' ' + name + ' ' + failure);
            }

            @Override
            public Map<String, String> headers() {
                return Map.of("traceparent", "00-1");
            }
        };
        ThreadLocal<String> user = ThreadLocal.withInitial(() -> "nobody");
        user.set("ann");

        try (Gramme traced =
                Gramme.builder(node.url()).token(user::get).listener(tracer).connect()) {
            traced.async()
                    .bucket("b", String.class)
                    .get("k")
                    .toCompletableFuture()
                    .join();
        }

        assertThat(ended).containsExactly("get b null");
        assertThat(node.asked)
                .map(request -> request.header("traceparent") + ' ' + request.header("Authorization"))
                .containsExactly("00-1 Bearer ann", "00-1 Bearer ann");
    }
}
