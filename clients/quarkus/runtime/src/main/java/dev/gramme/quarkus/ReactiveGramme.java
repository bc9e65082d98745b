package dev.gramme.quarkus;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.gramme.client.AsyncGramme;
import dev.gramme.client.Gramme;
import dev.gramme.client.Lock;
import dev.gramme.client.Locks;
import dev.gramme.client.RateLimiter;
import dev.gramme.client.Transaction;
import dev.gramme.quarkus.runtime.CallerContext;
import io.smallrye.mutiny.Uni;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A client whose calls return a {@link Uni}. {@link Gramme} describes them. */
public class ReactiveGramme {
    private final AsyncGramme gramme;

    public ReactiveGramme(AsyncGramme gramme) {
        this.gramme = gramme;
    }

    public Gramme blocking() {
        return gramme.blocking();
    }

    public <T> ReactiveBucket<T> bucket(String name, Class<T> type) {
        return new ReactiveBucket<>(gramme.bucket(name, type));
    }

    public <T> ReactiveBucket<T> bucket(String name, TypeReference<T> type) {
        return new ReactiveBucket<>(gramme.bucket(name, type));
    }

    public <T> ReactiveBucket<T> bucket(String name, Type type) {
        return new ReactiveBucket<>(gramme.bucket(name, type));
    }

    public Uni<Void> configure(String bucket, Map<String, ?> properties) {
        return CallerContext.uni(() -> gramme.configure(bucket, properties));
    }

    public Uni<Void> ensure(String bucket, Map<String, ?> properties) {
        return CallerContext.uni(() -> gramme.ensure(bucket, properties));
    }

    public Uni<Boolean> isReady() {
        return CallerContext.uni(gramme::isReady);
    }

    /** Begins a transaction for {@link #commit}. Its steps take {@link ReactiveBucket#blocking}, but never block. */
    public Transaction transaction() {
        return gramme.transaction();
    }

    public Uni<Void> commit(Transaction transaction) {
        return CallerContext.uni(transaction::commitAsync);
    }

    /** Waits for a lock, runs the work, and releases the lock when the work ends, fails or is cancelled. */
    public <T> Uni<T> withLock(Locks locks, String name, Duration wait, Function<Lock, Uni<T>> work) {
        return Uni.createFrom().deferred(() -> {
            CompletionStage<Lock> acquired = locks.acquireAsync(name, wait);
            return CallerContext.uni(() -> acquired)
                    .chain(lock -> Uni.createFrom()
                            .<T>deferred(() -> work.apply(lock))
                            .eventually(() -> CallerContext.uni(lock::closeAsync)))
                    .onCancellation()
                    .invoke(() -> acquired.thenAccept(Lock::closeAsync));
        });
    }

    public Uni<RateLimiter.Decision> tryAcquire(RateLimiter limiter, String key, long permits) {
        return CallerContext.uni(() -> limiter.tryAcquireAsync(key, permits));
    }
}
