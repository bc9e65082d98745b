package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.CallListener;
import dev.gramme.client.Change;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Gramme;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client while a node does not answer. */
@Tag("slow")
@Timeout(120)
class HedgingTest {
    private static final String KEY = FakeRing.keyOf(1);
    private static final Reply LATE =
            Reply.json("[{\"status\":410,\"problem\":{\"type\":\"urn:gramme:problem:late-attempt\"}}]");

    private final CompletableFuture<Reply> frozen = new CompletableFuture<>();
    private final AtomicInteger hedges = new AtomicInteger();
    private final List<Long> hedgeNanos = new CopyOnWriteArrayList<>();
    private final FakeRing ring = new FakeRing();

    HedgingTest() throws IOException {}

    @AfterEach
    void close() {
        frozen.complete(FakeRing.WRITTEN);
        ring.close();
    }

    /** Returns a client that knows the ring, and takes no node for slow. */
    private Gramme connect(Gramme.Builder builder, String... nodes) {
        Gramme gramme = builder.listener((operation, bucket) -> new CallListener.Observation() {
                    @Override
                    public void ended(Throwable failure) {}

                    @Override
                    public void hedged() {
                        hedges.incrementAndGet();
                        hedgeNanos.add(System.nanoTime());
                    }
                })
                .connect();
        gramme.configure("b", Map.of());
        FakeRing.awaitReadsFrom(gramme, nodes);
        hedges.set(0);
        return gramme;
    }

    private Gramme connect() {
        return connect(ring.client(), "0", "1", "2");
    }

    private void freezeFirstWrite(Reply toOthers) {
        ring.writes = batch -> batch == ring.batches.getFirst() ? frozen.join() : toOthers;
    }

    private long[] datesOf(int batch) {
        return Stream.of(ring.batches.get(batch).field("attempt").split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    @Test
    void a_write_is_hedged_with_the_same_key_and_dates_and_the_silent_node_is_avoided() {
        freezeFirstWrite(FakeRing.WRITTEN);
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");
            gramme.bucket("b", String.class).put(KEY, "next");
        }

        FakeRing.Batch first = ring.batches.getFirst();
        assertThat(hedges).hasPositiveValue();
        assertThat(ring.batches.get(1).field("idempotencyKey")).isEqualTo(first.field("idempotencyKey"));
        assertThat(datesOf(0)[0]).isBetween(FakeRing.millis() - 60_000, FakeRing.millis());
        assertThat(datesOf(1)).startsWith(datesOf(0)[0], datesOf(0)[1]);
        assertThat(datesOf(0)[2]).isEqualTo(datesOf(0)[1]).isLessThan(datesOf(1)[2]);
        assertThat(ring.batches)
                .filteredOn(batch -> batch.node() == first.node())
                .hasSize(1);
    }

    @Test
    void the_node_that_has_won_hears_of_a_hedge_that_stays_silent() {
        CompletableFuture<Reply> hedged = new CompletableFuture<>();
        CompletableFuture<FakeRing.Batch> reminder = new CompletableFuture<>();
        ring.writes = batch -> {
            if (batch == ring.batches.getFirst()) {
                return hedged.join();
            }
            if (batch.node() == ring.batches.getFirst().node()) {
                reminder.complete(batch);
            }
            hedged.complete(FakeRing.WRITTEN);
            return frozen.join();
        };
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");

            assertThat(reminder.orTimeout(30, TimeUnit.SECONDS).join().field("idempotencyKey"))
                    .isEqualTo(ring.batches.getFirst().field("idempotencyKey"));
            frozen.complete(FakeRing.WRITTEN);
        }
    }

    @Test
    void the_node_that_has_won_hears_of_a_hedge_whose_outcome_is_unknown() {
        CompletableFuture<FakeRing.Batch> reminder = new CompletableFuture<>();
        ring.writes = batch -> {
            if (batch == ring.batches.getFirst()) {
                return frozen.join();
            }
            if (batch.node() == ring.batches.getFirst().node()) {
                reminder.complete(batch);
            }
            frozen.completeOnTimeout(FakeRing.WRITTEN, 200, TimeUnit.MILLISECONDS);
            return Reply.of(502, "");
        };
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");

            assertThat(reminder.orTimeout(30, TimeUnit.SECONDS).join().field("idempotencyKey"))
                    .isEqualTo(ring.batches.getFirst().field("idempotencyKey"));
        }
    }

    @Test
    void a_write_is_hedged_through_a_load_balancer() {
        freezeFirstWrite(FakeRing.WRITTEN);
        try (Gramme gramme = connect(ring.client().discovery(false), "0")) {
            gramme.bucket("b", String.class).put(KEY, "v");
        }

        assertThat(hedges).hasPositiveValue();
        assertThat(ring.batches).allMatch(batch -> batch.node() == 0);
    }

    @Test
    void only_reads_are_hedged_while_some_member_would_ignore_the_dates() {
        ring.change(next -> next.put("hedging", false));
        ring.writes = batch -> new CompletableFuture<Reply>()
                .completeOnTimeout(FakeRing.WRITTEN, 500, TimeUnit.MILLISECONDS)
                .join();
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");
            assertThat(ring.batches).singleElement().matches(batch -> batch.field("attempt") == null);

            AtomicBoolean isFirst = new AtomicBoolean(true);
            ring.reads = node -> isFirst.getAndSet(false) ? frozen.join() : Reply.of(200, "v");
            assertThat(gramme.bucket("b", String.class).get(KEY)).contains("v");
            assertThat(hedges).hasPositiveValue();
        }
    }

    @Test
    void a_write_whose_dates_are_refused_starts_over_and_finally_goes_without() {
        ring.writes = batch -> batch.field("attempt") == null ? FakeRing.WRITTEN : LATE;
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");
        }

        assertThat(ring.batches).hasSize(3 + hedges.get());
    }

    @Test
    void a_write_that_may_have_acted_keeps_its_dates() {
        ring.writes =
                batch -> ring.batches.size() == 1 ? Reply.lost() : ring.batches.size() < 5 ? LATE : FakeRing.WRITTEN;
        try (Gramme gramme = connect()) {
            gramme.bucket("b", String.class).put(KEY, "v");
        }

        assertThat(datesOf(4)).startsWith(datesOf(0)[0], datesOf(0)[1]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"strong", "eventual"})
    void the_refusal_of_a_hedge_ends_the_call_only_in_a_strong_bucket(String consistency) {
        freezeFirstWrite(Reply.json("[{\"status\":412}]"));
        try (Gramme gramme = connect()) {
            ring.reads = node -> {
                frozen.completeOnTimeout(
                        FakeRing.WRITTEN, consistency.equals("strong") ? 60_000 : 200, TimeUnit.MILLISECONDS);
                return Reply.json("{\"consistency\":\"" + consistency + "\"}");
            };

            Throwable failure =
                    catchThrowable(() -> gramme.bucket("b", String.class).patch(KEY, Change.increment("/n", 1)));

            assertThat(failure == null ? null : failure.getClass())
                    .isEqualTo(consistency.equals("strong") ? ConditionFailedException.class : null);
        }
    }

    @Test
    void hedges_wait_out_a_short_stall_of_all_nodes() {
        try (Gramme gramme = connect()) {
            // The client learns to hedge reads after about 10 ms.
            IntStream.range(0, 100)
                    .forEach(i -> gramme.bucket("b", String.class).get(KEY));
            ring.reads = node -> frozen.join();

            Duration afterSlowHedge = hedgesOfStuckGet(gramme).getLast();
            // After this call, even a node whose last response came late counts as silent.
            hedgesOfStuckGet(gramme);
            Duration toSilentNode = hedgesOfStuckGet(gramme).getFirst();
            frozen.complete(Reply.of(200, "v"));

            assertThat(afterSlowHedge).isGreaterThan(Duration.ofMillis(100));
            assertThat(toSilentNode).isGreaterThan(Duration.ofMillis(100));
        }
    }

    /** Returns how long after its start a get was hedged to each of the other nodes. */
    private List<Duration> hedgesOfStuckGet(Gramme gramme) {
        hedgeNanos.clear();
        long calledNanos = System.nanoTime();
        gramme.async().bucket("b", String.class).get(KEY);
        Awaitility.await()
                .atMost(FakeRing.TIMEOUT)
                .during(Duration.ofSeconds(1))
                .until(() -> hedgeNanos.size() >= 2);
        return hedgeNanos.stream()
                .map(nanos -> Duration.ofNanos(nanos - calledNanos))
                .toList();
    }

    @Test
    void calls_wait_longer_for_a_batch_at_a_node_that_is_always_slow() {
        ring.writes = batch -> new CompletableFuture<Reply>()
                .completeOnTimeout(FakeRing.WRITTEN, 40, TimeUnit.MILLISECONDS)
                .join();
        CompletableFuture<Long> arrivedNanos = new CompletableFuture<>();
        try (Gramme gramme = ring.client().hedging(false).discovery(false).connect()) {
            IntStream.range(0, 25).forEach(i -> gramme.bucket("b", String.class).put(KEY, "v"));
            ring.writes = batch -> {
                if (batch.field("key").equals("last")) {
                    arrivedNanos.complete(System.nanoTime());
                }
                return frozen.join();
            };
            int slots = 4;
            IntStream.range(0, slots)
                    .forEach(i -> gramme.async().bucket("b", String.class).put(KEY, "v"));

            long calledNanos = System.nanoTime();
            gramme.async().bucket("b", String.class).put("last", "v");
            Duration waited = Duration.ofNanos(
                    arrivedNanos.orTimeout(30, TimeUnit.SECONDS).join() - calledNanos);
            frozen.complete(FakeRing.WRITTEN);

            assertThat(waited).isGreaterThan(Duration.ofMillis(60));
        }
    }

    @Test
    void hedges_stay_within_their_budget_if_all_nodes_are_slow() {
        int calls = 250;
        Function<FakeRing.Batch, Reply> written = ring.writes;
        ring.writes = batch -> frozen.thenApply(thawed -> written.apply(batch)).join();
        try (Gramme gramme = connect()) {
            IntStream.range(0, calls)
                    .forEach(i -> gramme.async().bucket("b", String.class).put("k" + i, "v"));
            Awaitility.await().atMost(FakeRing.TIMEOUT).until(() -> hedges.get() >= 50);
            frozen.completeOnTimeout(FakeRing.WRITTEN, 500, TimeUnit.MILLISECONDS);
        }

        assertThat(hedges).hasValueLessThanOrEqualTo(100 + calls / 10);
    }
}
