package dev.gramme.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.cache.Cached;
import dev.gramme.client.cache.SharedCache;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/** Adapts a {@link SharedCache} to Spring. */
@SuppressWarnings("unchecked") // A hit has the class of the method's result.
final class GrammeCache implements Cache {
    private final String name;
    private final SharedCache cache;

    GrammeCache(String name, SharedCache cache) {
        this.name = name;
        this.cache = cache;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Object getNativeCache() {
        return cache;
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        return wrap(await(cache.find(key)));
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        Object value = await(cache.find(key)).map(Cached::value).orElse(null);
        if (value != null && type != null && !type.isInstance(value)) {
            throw new IllegalStateException(
                    "The cache " + name + " has a " + value.getClass().getName() + ", not a " + type.getName());
        }
        return (T) value;
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> method) {
        return (T) await(cache.getOnThisThread(key, () -> run(key, method))).value();
    }

    private static <T> CompletableFuture<T> run(Object key, Callable<T> method) {
        try {
            return completedFuture(method.call());
        } catch (Exception e) {
            throw new ValueRetrievalException(key, method, e);
        }
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return cache.find(key).<@Nullable ValueWrapper>thenApply(GrammeCache::wrap);
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> method) {
        CompletableFuture<Cached> lookup = cache.get(key, method, false);
        CompletableFuture<?> result = lookup.<@Nullable Object>thenApply(Cached::value);
        result.whenComplete((value, failure) -> lookup.cancel(false));
        return (CompletableFuture<T>) result;
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        await(cache.put(key, value));
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        return wrap(await(cache.putIfAbsent(key, value)));
    }

    @Override
    public void evict(Object key) {
        await(cache.invalidate(key));
    }

    @Override
    public void clear() {
        await(cache.invalidateIf(key -> true));
    }

    private static @Nullable ValueWrapper wrap(Optional<Cached> hit) {
        return hit.isPresent() ? new SimpleValueWrapper(hit.get().value()) : null;
    }

    private static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
