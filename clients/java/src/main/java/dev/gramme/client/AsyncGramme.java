package dev.gramme.client;

import com.fasterxml.jackson.core.type.TypeReference;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The asynchronous form of a {@link Gramme}, with the same connections, retries and exceptions. Thread-safe.
 *
 * <p>A call starts at once and never blocks. Calls in flight at the same time are not ordered. Cancelling a stage with
 * {@code toCompletableFuture().cancel} stops its retries, but a write may still take effect. A publisher starts anew
 * for each subscriber, and reads only as far as that requests. Both signal on the client's {@linkplain
 * Gramme.Builder#executor executor}.
 */
public class AsyncGramme {
    private final Gramme blocking;
    private final Calls calls;
    private final BucketProperties buckets;
    private final Task<Boolean> readiness;

    AsyncGramme(Gramme blocking, Calls calls, BucketProperties buckets, Task<Boolean> readiness) {
        this.blocking = blocking;
        this.calls = calls;
        this.buckets = buckets;
        this.readiness = readiness;
    }

    /** Returns the same client with blocking calls. Closing it closes this one too. */
    public Gramme blocking() {
        return blocking;
    }

    public <T> AsyncBucket<T> bucket(String name, Class<T> type) {
        return blocking.bucket(name, type).async();
    }

    public <T> AsyncBucket<T> bucket(String name, TypeReference<T> type) {
        return blocking.bucket(name, type).async();
    }

    public <T> AsyncBucket<T> bucket(String name, Type type) {
        return blocking.<T>bucket(name, type).async();
    }

    /** See {@link Gramme#ensure}. */
    public CompletionStage<Void> ensure(String bucket, Map<String, ?> properties) {
        return calls.start(buckets.ensure(bucket, properties));
    }

    /** See {@link Gramme#configure}. */
    public CompletionStage<Void> configure(String bucket, Map<String, ?> properties) {
        return calls.start(buckets.configure(bucket, properties));
    }

    /** Begins a transaction, to be ended with {@link Transaction#commitAsync}. */
    public Transaction transaction() {
        return blocking.transaction();
    }

    /** See {@link Gramme#isReady}. */
    public CompletionStage<Boolean> isReady() {
        return calls.start(readiness);
    }
}
