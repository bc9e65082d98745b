package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.gramme.client.Bucket;
import dev.gramme.client.GrammeException;
import dev.gramme.quarkus.GrammeBucket;
import io.quarkus.cache.Cache;
import io.quarkus.cache.CacheInvalidate;
import io.quarkus.cache.CacheInvalidateAll;
import io.quarkus.cache.CacheKey;
import io.quarkus.cache.CacheName;
import io.quarkus.cache.CacheResult;
import io.quarkus.test.QuarkusUnitTest;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CacheTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION = new QuarkusUnitTest()
            .withApplicationRoot(jar -> jar.addClasses(Price.class, Prices.class))
            .overrideConfigKey("quarkus.cache.type", "gramme")
            .overrideConfigKey("quarkus.gramme.urls", "${CLUSTER_THAT_IS_NOT_SET:}")
            .overrideRuntimeConfigKey("quarkus.gramme.caches.found.share-hidden-fields", "true")
            .overrideRuntimeConfigKey("quarkus.gramme.caches.found.bucket", "cache-prices")
            .overrideRuntimeConfigKey("quarkus.gramme.clients.down.buckets.b", "{}")
            .overrideRuntimeConfigKey("quarkus.gramme.caches.slow.bucket", "cache-prices")
            .overrideRuntimeConfigKey("quarkus.gramme.caches.unreachable.client", "down")
            .overrideRuntimeConfigKey("quarkus.gramme.clients.down.urls", "http://127.0.0.1:" + closedPort())
            .overrideRuntimeConfigKey("quarkus.gramme.clients.down.timeout", "50ms");

    /** @param call tells the calls of the method apart */
    public record Price(@JsonIgnore int call, String thread) {}

    @Singleton
    static class Prices {
        final AtomicInteger calls = new AtomicInteger();

        @CacheResult(cacheName = "prices")
        List<Price> of(String product) throws IOException {
            Price price =
                    new Price(calls.incrementAndGet(), Thread.currentThread().getName());
            if (product.equals("broken")) {
                throw new IOException("call " + price.call());
            }
            return product.equals("none") ? null : List.of(price);
        }

        @CacheInvalidate(cacheName = "prices")
        void change(String product) {}

        @CacheInvalidateAll(cacheName = "prices")
        void changeAll() {}

        @CacheResult(cacheName = "slow")
        Uni<Long> slow(@CacheKey String product, CompletableFuture<Long> result) {
            return Uni.createFrom().completionStage(result);
        }

        @CacheResult(cacheName = "found")
        Optional<Price> find() {
            return Optional.of(new Price(calls.incrementAndGet(), ""));
        }

        @CacheResult(cacheName = "unreachable")
        int unreachable() {
            return 7;
        }

        @CacheInvalidate(cacheName = "unreachable")
        void changeUnreachable() {}
    }

    @Inject
    Prices prices;

    @CacheName("slow")
    Cache slow;

    @GrammeBucket("cache-prices")
    Bucket<String> entries;

    @Test
    void a_result_is_computed_on_the_callers_thread_and_kept_in_a_bucket_until_it_is_invalidated() throws IOException {
        List<Price> first = prices.of("tea");

        assertThat(first.get(0).thread()).isEqualTo(Thread.currentThread().getName());
        assertThat(prices.of("tea")).isEqualTo(first).isNotSameAs(first);
        assertThat(entries.read("prices::tea").orElseThrow().expires()).isPresent();
        prices.change("tea");
        assertThat(prices.of("tea")).isNotEqualTo(first);
    }

    @Test
    void null_is_cached_and_an_exception_is_not() throws IOException {
        assertThat(prices.of("none")).isNull();
        int calls = prices.calls.get();

        assertThat(prices.of("none")).isNull();
        assertThatIOException().isThrownBy(() -> prices.of("broken")).withMessage("call " + (calls + 1));
        assertThatIOException().isThrownBy(() -> prices.of("broken")).withMessage("call " + (calls + 2));
    }

    @Test
    void unreadable_siblings_are_replaced() throws IOException {
        entries.putBlind("prices::milk", "{");
        entries.putBlind("prices::milk", "}");

        assertThat(prices.of("milk")).isEqualTo(prices.of("milk"));
    }

    @Test
    void invalidating_many_entries_spares_other_caches_and_other_keys() throws IOException {
        List<Price> first = prices.of("x".repeat(5000));
        slow("a", 1);
        slow("b", 1);

        prices.changeAll();
        slow.invalidateIf("a"::equals).await().atMost(SOON);

        assertThat(prices.of("x".repeat(5000))).isNotEqualTo(first);
        assertThat(slow("a", 2)).isEqualTo(2);
        assertThat(slow("b", 2)).isEqualTo(1);
    }

    @Test
    void callers_share_one_computation_even_if_the_first_one_cancels() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        CompletableFuture<Long> first = prices.slow("shared", result).subscribeAsCompletionStage();
        CompletableFuture<Long> second =
                prices.slow("shared", CompletableFuture.completedFuture(2L)).subscribeAsCompletionStage();

        first.cancel(true);
        result.complete(1L);

        assertThat(second).succeedsWithin(SOON).isEqualTo(1L);
    }

    @Test
    void a_result_whose_computation_overlaps_with_an_invalidation_is_not_stored() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        CompletableFuture<Long> stale = prices.slow("changed", result).subscribeAsCompletionStage();

        slow.invalidate("changed").await().atMost(SOON);
        result.complete(1L);

        assertThat(stale).succeedsWithin(SOON).isEqualTo(1L);
        assertThat(slow("changed", 2)).isEqualTo(2);
    }

    @Test
    void without_a_node_the_method_is_called_but_an_invalidation_fails() {
        assertThat(prices.unreachable()).isEqualTo(7);
        assertThatThrownBy(prices::changeUnreachable).isInstanceOf(GrammeException.class);
    }

    @Test
    void an_optional_is_cached() {
        assertThat(prices.find()).isEqualTo(prices.find());
    }

    @Test
    void a_method_that_hangs_runs_again_after_its_caller_has_timed_out() {
        assertThatThrownBy(() -> prices.slow("hung", new CompletableFuture<>())
                        .ifNoItem()
                        .after(Duration.ofMillis(100))
                        .fail()
                        .await()
                        .indefinitely())
                .isInstanceOf(io.smallrye.mutiny.TimeoutException.class);

        assertThat(slow("hung", 2)).isEqualTo(2);
    }

    @Test
    void an_ignored_field_reaches_the_cluster_only_on_request() throws IOException {
        prices.of("secret");
        prices.find();

        assertThat(entries.get("prices::secret").orElseThrow()).doesNotContain("call");
        assertThat(entries.get("found:").orElseThrow()).contains("call");
    }

    @Test
    void a_method_may_call_another_that_caches_the_same_key() {
        Uni<Long> outer = slow.getAsync(
                "nested",
                key -> prices.slow(key, CompletableFuture.completedFuture(1L)).map(inner -> inner + 1));

        assertThat(outer.await().atMost(SOON)).isEqualTo(2);
    }

    private long slow(String product, long result) {
        return prices.slow(product, CompletableFuture.completedFuture(result))
                .await()
                .atMost(SOON);
    }

    private static int closedPort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
