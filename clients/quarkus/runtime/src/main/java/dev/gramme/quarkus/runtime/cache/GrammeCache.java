package dev.gramme.quarkus.runtime.cache;

import dev.gramme.client.cache.SharedCache;
import dev.gramme.quarkus.runtime.CallerContext;
import io.quarkus.cache.CompositeCacheKey;
import io.quarkus.cache.DefaultCacheKey;
import io.quarkus.cache.runtime.AbstractCache;
import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Adapts a {@link SharedCache} to Quarkus, and chooses the thread on which a cached method runs. */
final class GrammeCache extends AbstractCache {
    /** In Mutiny's context, the caches and keys whose methods enclose a subscription. */
    private static final String RUNNING = GrammeCache.class.getName();

    private final String name;
    private final SharedCache cache;
    /** Quarkus starts that timeout after it has subscribed, so the subscription must not wait for another caller. */
    private final boolean hasLockTimeout;

    GrammeCache(String name, SharedCache cache, boolean hasLockTimeout) {
        this.hasLockTimeout = hasLockTimeout;
        this.name = name;
        this.cache = cache;
    }

    @Override
    public String getName() {
        return name;
    }

    /** The method runs on the caller's thread, with its transaction and request, unless that is an event loop. */
    @Override
    public <K, V> Uni<V> get(K key, Function<K, V> method) {
        Uni<V> result = Uni.createFrom().item(() -> method.apply(key));
        return Uni.createFrom()
                .deferred(() -> Infrastructure.canCallerThreadBeBlocked()
                        ? lookUp(key, result, true)
                        : lookUp(key, onWorker(result), false));
    }

    @Override
    public <K, V> Uni<V> getAsync(K key, Function<K, Uni<V>> method) {
        Uni<V> result = Uni.createFrom().deferred(() -> method.apply(key));
        // A caller on a worker thread may have a method that blocks before it returns its Uni.
        return Uni.createFrom()
                .deferred(() ->
                        lookUp(key, Infrastructure.canCallerThreadBeBlocked() ? onWorker(result) : result, false));
    }

    private static <V> Uni<V> onWorker(Uni<V> method) {
        return method.runSubscriptionOn(Infrastructure.getDefaultWorkerPool());
    }

    @SuppressWarnings("unchecked") // A hit has the class of the method's result.
    private <V> Uni<V> lookUp(Object key, Uni<V> method, boolean blocks) {
        Uni<V> run = blocks ? method : method.runSubscriptionOn(CallerContext.current());
        Object arguments = arguments(key);
        return Uni.createFrom().context(context -> {
            Set<Object> running = new HashSet<>(context.<Set<Object>>getOrElse(RUNNING, Set::of));
            if (!running.add(List.of(name, key))) {
                return run;
            }
            Supplier<CompletionStage<V>> start = () -> run.subscribeAsCompletionStage(Context.of(RUNNING, running));
            return (Uni<V>) CallerContext.uni(() -> blocks && !hasLockTimeout
                            ? cache.getOnThisThread(arguments, start)
                            : cache.get(arguments, start, blocks))
                    .map(result -> result.value());
        });
    }

    @Override
    public Uni<Void> invalidate(Object key) {
        return CallerContext.uni(() -> cache.invalidate(arguments(key)).copy());
    }

    @Override
    public Uni<Void> invalidateAll() {
        return invalidateIf(key -> true);
    }

    @Override
    public Uni<Void> invalidateIf(Predicate<Object> predicate) {
        return CallerContext.uni(() -> cache.invalidateIf(predicate).copy());
    }

    private static Object arguments(Object key) {
        Objects.requireNonNull(key, NULL_KEYS_NOT_SUPPORTED_MSG);
        if (key instanceof CompositeCacheKey parts) {
            return parts.getKeyElements();
        }
        return key instanceof DefaultCacheKey ? SharedCache.NO_ARGUMENTS : key;
    }
}
