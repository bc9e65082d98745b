package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Gramme;
import dev.gramme.client.Lease;
import dev.gramme.client.OutcomeUnknownException;
import dev.gramme.client.Range;
import dev.gramme.client.RequestFailedException;
import dev.gramme.client.Stored;
import dev.gramme.http.RestServer;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client against a real node. */
@Tag("slow")
class BucketTest {
    private static RestServer server;
    private static Gramme gramme;

    record Stock(int left) {}

    record Order(String city, BigDecimal price, Instant due) {}

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RestServer(directory);
        gramme = Gramme.connect(server.url());
        gramme.configure("strong", Map.of("consistency", "strong"));
        gramme.configure("documents", Map.of("conflictPolicy", "merge"));
        gramme.configure("newest", Map.of("conflictPolicy", "last-write-wins"));
    }

    @AfterAll
    static void stop() {
        gramme.close();
        server.close();
    }

    @Test
    void a_put_replaces_the_value_in_every_kind_of_bucket() {
        for (String name : List.of("plain", "strong", "documents", "newest")) {
            Bucket<Stock> bucket = gramme.bucket(name, Stock.class);
            assertThat(bucket.get("k")).isEmpty();
            bucket.put("k", new Stock(1));
            bucket.put("k", new Stock(2));
            assertThat(bucket.get("k")).as(name).contains(new Stock(2));
            bucket.delete("k");
            assertThat(bucket.get("k")).as(name).isEmpty();
            assertThat(bucket.update("k", new Stock(7), stock -> new Stock(stock.left() + 1)))
                    .isEqualTo(new Stock(8));
            assertThat(bucket.getAll(List.of("k", "other"))).isEqualTo(Map.of("k", new Stock(8)));
        }
    }

    @Test
    void keys_and_values_come_back_as_they_were() {
        Bucket<String> texts = gramme.bucket("a.b", String.class);
        List<String> keys = List.of("a/b", "..", ".", "a b+c", "100%", "?x=1#y", "größe 😀", "*");
        keys.forEach(key -> texts.put(key, key));
        keys.forEach(key -> assertThat(texts.get(key)).contains(key));
        assertThat(texts.list(Range.all().prefix("a b+"))).containsExactly(new Bucket.Entry<>("a b+c", "", "a b+c"));

        Bucket<byte[]> bytes = gramme.bucket("bytes", byte[].class);
        bytes.putAll(Map.of("binary", new byte[] {-1, 0, -2}, "empty", new byte[0]));
        assertThat(bytes.get("binary").orElseThrow()).containsExactly(-1, 0, -2);
        assertThat(bytes.get("empty").orElseThrow()).isEmpty();
        assertThat(bytes.getAll(List.of("binary", "empty")).values())
                .containsExactly(new byte[] {-1, 0, -2}, new byte[0]);
        assertThat(bytes.list(Range.all().prefix("b")).toList().getFirst().value())
                .containsExactly(-1, 0, -2);

        Order order = new Order("Rome", new BigDecimal("12345678901234567890.10"), Instant.EPOCH);
        Bucket<Order> orders = gramme.bucket("plain", Order.class);
        orders.put("exact", order);
        assertThat(orders.getAll(List.of("exact", "none")).values()).containsExactly(order);
    }

    @Test
    void bad_input_is_refused_with_its_cause() {
        Bucket<String> texts = gramme.bucket("plain", String.class);
        assertThatThrownBy(() -> texts.get("")).hasMessageContaining("can't be empty");
        assertThatThrownBy(() -> texts.records("").list(Range.all())).hasMessageContaining("can't be empty");
        assertThatThrownBy(() -> texts.get("\uD800")).hasMessageContaining("lone surrogate");
        assertThatThrownBy(() -> texts.put("k", "a\uD800")).hasMessageContaining("lone surrogate");
        assertThatThrownBy(() -> texts.patch("k", Change.set("/a", "\uD800"))).hasMessageContaining("lone surrogate");
        assertThatThrownBy(() -> texts.expiringAfter(Duration.ZERO)).hasMessageContaining("must be positive");
        assertThatThrownBy(() -> texts.put("large", "x".repeat((1 << 20) + 1)))
                .isInstanceOfSatisfying(
                        RequestFailedException.class, e -> assertThat(e.type()).endsWith("value-too-large"));
        assertThatThrownBy(() -> texts.patch("k", Change.set("/a", 1)))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("conflictPolicy to merge");
        assertThatThrownBy(() -> texts.putIfAbsent("k", "v")).hasMessageContaining("is not strong");
        assertThatThrownBy(() -> texts.patch("k", Change.increment("/a", 1).and(Change.increment("/a", 2))))
                .hasMessageContaining("increment /a twice");
        texts.put("text", "no JSON");
        assertThatThrownBy(() -> gramme.bucket("plain", Stock.class).get("text"))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("plain/text");
    }

    @Test
    void siblings_are_merged_or_reported_but_never_picked() {
        gramme.configure("carts", Map.of("resolve", "latest"));
        Bucket<Set<String>> unmerged = gramme.bucket("carts", new TypeReference<Set<String>>() {});
        Bucket<Set<String>> carts = unmerged.mergingWith(BucketTest::union);
        carts.putBlind("ann", Set.of("tea"));
        carts.putBlind("ann", Set.of("milk"));
        assertThatThrownBy(() -> unmerged.get("ann"))
                .hasMessageContaining("2 siblings")
                .hasMessageContaining("mergingWith");
        assertThat(carts.getAll(List.of("ann", "bob"))).isEqualTo(Map.of("ann", Set.of("tea", "milk")));
        assertThat(carts.list(Range.all()).map(Bucket.Entry::value)).containsExactly(Set.of("tea", "milk"));

        carts.update("ann", Set.of(), cart -> union(cart, Set.of("eggs")));
        assertThat(unmerged.get("ann")).contains(Set.of("tea", "milk", "eggs"));
    }

    @Test
    void concurrent_updates_lose_nothing() throws Exception {
        Bucket<Integer> counters = gramme.bucket("strong", Integer.class);
        Bucket<Set<String>> sets =
                gramme.bucket("plain", new TypeReference<Set<String>>() {}).mergingWith(BucketTest::union);
        concurrently(16, thread -> {
            counters.update("count", 0, count -> count + 1);
            sets.update("set", Set.of(), set -> union(set, Set.of("from " + thread)));
        });
        assertThat(counters.get("count")).contains(16);
        assertThat(sets.get("set").orElseThrow()).hasSize(16);
    }

    @Test
    void an_update_of_a_new_strong_key_runs_again_if_another_client_creates_it() {
        Bucket<Integer> counters = gramme.bucket("strong", Integer.class);
        int result = counters.update("new", 0, count -> {
            counters.putIfAbsent("new", 10);
            return count + 1;
        });
        assertThat(result).isEqualTo(11);
    }

    @Test
    void conditions_sell_exactly_the_stock() throws Exception {
        Bucket<Stock> stock = gramme.bucket("strong", Stock.class);
        assertThat(stock.putIfAbsent("tea", new Stock(8))).isTrue();
        assertThat(stock.putIfAbsent("tea", new Stock(99))).isFalse();
        Change sale = Change.increment("/left", -1)
                .ifAtLeast("/left", 1)
                .ifAtMost("/left", 8)
                .ifExists("/left");
        concurrently(8, thread -> stock.patch("tea", sale));
        assertThatThrownBy(() -> stock.patch("tea", sale)).isInstanceOf(ConditionFailedException.class);
        stock.patch("tea", Change.set("/left", 3).ifEquals("/left", 0));
        assertThat(stock.get("tea")).contains(new Stock(3));
    }

    @Test
    void documents_take_all_operations() {
        Bucket<JsonNode> documents = gramme.bucket("documents", JsonNode.class);
        documents.patch(
                "ann",
                Change.add("/items", "tea", "milk").and(Change.set("/old", 1)).and(Change.append("/log", 1, 1)));
        documents.patch(
                "ann",
                Change.discard("/items", "tea").and(Change.remove("/old")).and(Change.set("/stock", new Stock(1))));
        assertThat(documents.get("ann").orElseThrow())
                .hasToString("{\"items\":[\"milk\"],\"log\":[1,1],\"stock\":{\"left\":1}}");
    }

    @Test
    void a_lease_has_one_holder_until_it_is_released_or_lost() {
        Bucket<String> locks = gramme.bucket("strong", String.class);
        Duration minute = Duration.ofMinutes(1);
        try (Lease first = locks.lease("lock", "one", minute).orElseThrow()) {
            assertThat(locks.lease("lock", "two", minute)).isEmpty();
            assertThat(first.renew()).isTrue();
            assertThat(first.remaining()).isPositive().isLessThan(minute);
        }
        Lease second = locks.lease("lock", "two", minute).orElseThrow();
        locks.delete("lock");
        assertThat(second.renew()).isFalse();
        assertThat(locks.lease("lock", "three", minute)).isPresent();
        assertThat(second.renew()).isFalse();
        assertThat(second.remaining()).isZero();
        second.close();
        assertThat(locks.get("lock")).contains("three");
    }

    @Test
    void values_expire_unless_they_are_renewed() {
        Bucket<String> sessions = gramme.bucket("sessions", String.class);
        Bucket<String> longer = sessions.expiringAfter(Duration.ofHours(1));
        sessions.expiringAfter(Duration.ofSeconds(4)).put("renewed", "ann");
        assertThat(longer.renew("renewed")).isTrue();
        sessions.expiringAfter(Duration.ofSeconds(4)).put("idle", "bob");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> sessions.get("idle").isEmpty());
        assertThat(longer.renew("idle")).isFalse();
        assertThat(sessions.get("renewed")).contains("ann");
    }

    @Test
    void records_and_indexes_are_read_across_pages() {
        gramme.configure("orders", Map.of("records", true, "indexes", Map.of("city", List.of("/city", "/price"))));
        Bucket<Order> orders = gramme.bucket("orders", Order.class);
        Map<String, Order> days = new TreeMap<>();
        IntStream.rangeClosed(1, 7)
                .forEach(day -> days.put(
                        "2026-01-0" + day,
                        new Order(day % 2 == 0 ? "Rome" : "Oslo", BigDecimal.valueOf(10 - day), null)));
        orders.records("ann/1").putAll(days);

        assertThat(orders.records("ann/1").get("2026-01-03")).contains(days.get("2026-01-03"));
        assertThat(orders.records("ann/1")
                        .list(Range.all()
                                .from("2026-01-02")
                                .to("2026-01-07")
                                .reversed()
                                .pageSize(2))
                        .map(entry -> entry.sort().substring(9)))
                .containsExactly("6", "5", "4", "3", "2");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                orders.query("city", "Rome", Range.all().pageSize(1))
                                        .map(Bucket.Entry::sort))
                        .containsExactly("2026-01-06", "2026-01-04", "2026-01-02"));
    }

    @Test
    void many_values_take_several_batches_and_a_partial_failure_is_not_called_a_failure() {
        Bucket<Integer> numbers = gramme.bucket("numbers", Integer.class);
        Map<String, Integer> all = new TreeMap<>();
        IntStream.range(0, 130).forEach(i -> all.put("n" + i, i));
        numbers.putAll(all);
        assertThat(numbers.getAll(all.keySet())).containsExactlyEntriesOf(all);

        String tooLong = "k".repeat(2000);
        assertThatThrownBy(() -> numbers.putAll(Map.of(tooLong, 1, "fine", 2)))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> numbers.putAll(Map.of(tooLong, 1))).isInstanceOf(RequestFailedException.class);
    }

    @Test
    void ensure_drops_nothing_and_configure_warns_of_what_it_drops() {
        Map<String, Object> older = Map.of("indexes", Map.of("a", List.of("/a")));
        gramme.ensure("rolling", Map.of("indexes", Map.of("b", List.of("/b")), "changes", "keys"));
        gramme.ensure("rolling", older);
        gramme.ensure("rolling", older);

        assertThat(ClientWarnings.during(() ->
                        gramme.ensure("rolling", Map.of("changes", "none", "indexes", Map.of("a", List.of("/x"))))))
                .hasSize(2);
        assertThat(server.node().buckets().properties("rolling").indexes().all())
                .map(index -> index.fields().getFirst())
                .containsExactly("/a", "/b");
        assertThat(server.node().buckets().properties("rolling").stream()).isNotNull();
        assertThat(ClientWarnings.during(() -> gramme.configure("rolling", older)))
                .singleElement()
                .asString()
                .contains("[\"b\"]", "ensure");
    }

    @Test
    void an_interrupted_thread_releases_its_lease_and_stays_interrupted() {
        Bucket<String> locks = gramme.bucket("strong", String.class);
        try (Lease lease =
                locks.lease("interrupted", "one", Duration.ofMillis(600_500)).orElseThrow()) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(lease::renew).hasMessageEndingWith(": interrupted");
            assertThatThrownBy(() -> locks.list(Range.all()).toList()).hasMessageEndingWith(": interrupted");
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(locks.get("interrupted")).isEmpty();
    }

    @Test
    void a_strong_counter_gives_each_number_once() {
        AsyncBucket<Stock> counters = gramme.async().bucket("strong", Stock.class);

        List<CompletableFuture<Stock>> calls = Stream.generate(
                        () -> counters.patchAndGet("tickets", Change.increment("/left", 1))
                                .toCompletableFuture())
                .limit(20)
                .toList();

        assertThat(calls)
                .map(call -> call.join().left())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 20).boxed().toList());
    }

    @Test
    void a_large_value_keeps_its_options_and_conditions() {
        Bucket<byte[]> files = gramme.bucket("strong", byte[].class)
                .expiringAfter(Duration.ofHours(1))
                .withMetadata(Map.of("name", "a.bin"));

        assertThat(files.putIfAbsent("large", new byte[800_000])).isTrue();
        assertThat(files.putIfAbsent("large", new byte[800_001])).isFalse();

        Stored<byte[]> stored = files.read("large").orElseThrow();
        assertThat(stored.value()).hasSize(800_000);
        assertThat(stored.expires()).isPresent();
        assertThat(stored.metadata()).containsEntry("name", "a.bin");
    }

    @Test
    void delete_all_returns_when_the_keys_are_gone() {
        gramme.ensure("emptied", Map.of("records", true));
        Bucket<Integer> numbers = gramme.bucket("emptied", Integer.class);
        numbers.putAll(Map.of("a 1", 1, "a 2", 2, "b", 3));
        numbers.records("b").put("1", 4);

        numbers.deleteAll("a ");
        numbers.records("b").deleteAll("");

        assertThat(numbers.list(Range.all())).map(Bucket.Entry::value).containsExactly(3);
    }

    private static Set<String> union(Set<String> one, Set<String> other) {
        Set<String> both = new HashSet<>(one);
        both.addAll(other);
        return both;
    }

    private static void concurrently(int threads, IntConsumer work) throws Exception {
        List<Callable<Object>> tasks = new ArrayList<>();
        IntStream.range(0, threads).forEach(thread -> tasks.add(Executors.callable(() -> work.accept(thread))));
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> task : pool.invokeAll(tasks)) {
                task.get();
            }
        }
    }
}
