package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Gramme;
import dev.gramme.client.Locks;
import dev.gramme.client.Transaction;
import dev.gramme.quarkus.GrammeBucket;
import dev.gramme.quarkus.GrammeClientName;
import dev.gramme.quarkus.GrammeCustomizer;
import dev.gramme.quarkus.ReactiveBucket;
import dev.gramme.quarkus.ReactiveGramme;
import dev.gramme.quarkus.ReactiveLease;
import io.quarkus.test.QuarkusUnitTest;
import io.smallrye.common.vertx.VertxContext;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An application without URLs, SmallRye Health and Micrometer, against the node of Dev Services. */
class InjectionTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION = new QuarkusUnitTest()
            .withApplicationRoot(jar -> jar.addClasses(Account.class, Customized.class))
            .overrideConfigKey("quarkus.jackson.property-naming-strategy", "SNAKE_CASE")
            .overrideRuntimeConfigKey(
                    "quarkus.gramme.buckets.bank", "{\"consistency\": \"strong\", \"changes\": \"keys\"}");

    public record Account(int sumInCents) {}

    @Singleton
    static class Customized implements GrammeCustomizer {
        final Set<String> clients = ConcurrentHashMap.newKeySet();

        @Override
        public void customize(String client, Gramme.Builder builder) {
            clients.add(client);
        }
    }

    @Inject
    ReactiveGramme gramme;

    @GrammeClientName("archive")
    Gramme archive;

    @GrammeBucket("bank")
    Bucket<Account> bank;

    @GrammeBucket("bank")
    ReactiveBucket<Account> reactiveBank;

    @GrammeBucket(value = "lists", client = "archive")
    AsyncBucket<List<Account>> lists;

    @GrammeBucket("lists")
    Bucket<byte[]> bytes;

    @Inject
    Customized customized;

    @Inject
    Vertx vertx;

    @Test
    void buckets_have_their_generic_type_and_use_the_applications_mapper() {
        lists.put("k", List.of(new Account(1))).toCompletableFuture().join();

        assertThat(lists.blocking().get("k")).contains(List.of(new Account(1)));
        assertThat(bytes.get("k").orElseThrow()).asString().isEqualTo("[{\"sum_in_cents\":1}]");
    }

    @Test
    void each_client_is_customized() {
        assertThat(archive.isReady()).isTrue();
        assertThat(customized.clients).containsExactlyInAnyOrder("default", "archive");
    }

    @Test
    void injected_buckets_take_part_in_transactions() {
        Transaction transaction = gramme.transaction()
                .put(bank, "ann", new Account(2))
                .put(reactiveBank.blocking(), "bob", new Account(3));
        gramme.commit(transaction).await().atMost(SOON);

        assertThat(bank.getAll(List.of("ann", "bob")).values()).containsExactly(new Account(2), new Account(3));
    }

    @Test
    void a_uni_makes_one_call_for_each_subscription_and_fails_with_the_clients_exception() {
        Uni<Account> deposit = reactiveBank.patchAndGet("eve", Change.increment("/sum_in_cents", 1));

        assertThat(deposit.await().atMost(SOON)).isEqualTo(new Account(1));
        assertThat(deposit.await().atMost(SOON)).isEqualTo(new Account(2));
        Uni<Void> overdraft =
                reactiveBank.patch("eve", Change.increment("/sum_in_cents", -3).ifAtLeast("/sum_in_cents", 3));
        assertThatThrownBy(() -> overdraft.await().atMost(SOON)).isInstanceOf(ConditionFailedException.class);
    }

    @Test
    void a_lease_is_renewed_and_released() {
        ReactiveLease lease = reactiveBank
                .lease("lock", new Account(0), Duration.ofHours(1))
                .await()
                .atMost(SOON)
                .orElseThrow();

        assertThat(lease.renew().eventually(lease::release).await().atMost(SOON))
                .isTrue();
        assertThat(bank.get("lock")).isEmpty();
    }

    @Test
    void results_and_changes_arrive_on_the_subscribers_context() {
        Context context = VertxContext.createNewDuplicatedContext(vertx.getOrCreateContext());
        Executor inContext = task -> context.runOnContext(unused -> task.run());
        String position = bank.changes().now();

        Uni<Context> ofResult = reactiveBank.put("joe", new Account(1)).map(done -> Vertx.currentContext());
        Uni<Context> ofChange = reactiveBank
                .changes()
                .after(position)
                .map(event -> Vertx.currentContext())
                .toUni();

        assertThat(ofResult.runSubscriptionOn(inContext).await().atMost(SOON)).isSameAs(context);
        assertThat(ofChange.runSubscriptionOn(inContext).await().atMost(SOON)).isSameAs(context);
    }

    @GrammeBucket("times")
    Bucket<List<Optional<OffsetDateTime>>> times;

    @Test
    void an_injected_bucket_keeps_optionals_and_offsets() {
        List<Optional<OffsetDateTime>> value = List.of(Optional.of(OffsetDateTime.parse("2027-03-01T00:30+02:00")));
        times.put("k", value);

        assertThat(times.get("k")).contains(value);
    }

    @Inject
    ReactiveGramme locking;

    @Test
    void a_lock_is_released_when_its_work_is_cancelled_or_ends() {
        locking.blocking().ensure("locks", Map.of("consistency", "strong"));
        Locks locks = locking.blocking().locks("locks");
        CompletableFuture<Long> token = new CompletableFuture<>();
        CompletableFuture<Object> endless = locking.withLock(locks, "k", SOON, lock -> {
                    token.complete(lock.token());
                    return Uni.createFrom().nothing();
                })
                .subscribeAsCompletionStage();
        assertThat(token).succeedsWithin(SOON);
        endless.cancel(true);

        assertThat(locking.withLock(locks, "k", SOON, lock -> Uni.createFrom().item(lock.token()))
                        .await()
                        .atMost(SOON))
                .isGreaterThan(token.join());
        assertThat(locks.tryAcquire("k")).isPresent();
    }
}
