package dev.gramme.quarkus.runtime.cache;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.Bucket;
import dev.gramme.client.Range;
import dev.gramme.quarkus.ReactiveBucket;
import dev.gramme.quarkus.runtime.CallerContext;
import io.quarkus.cache.runtime.AbstractCache;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.mutiny.unchecked.Unchecked;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A cache whose entries are JSON in a bucket. If an entry can't be read or stored, the caller gets the method's own
 * result. A failed invalidation is reported to the caller, because it leaves a stale entry.
 */
final class GrammeCache extends AbstractCache {
    private static final Logger LOG = Logger.getLogger(GrammeCache.class);

    private final String name;
    private final CacheKeys keys;
    private final ReactiveBucket<String> entries;
    private final ObjectMapper mapper;
    private final JavaType type;
    /** The lookups in progress, which later callers of the same key share. An invalidation removes them. */
    private final Map<String, CompletableFuture<?>> lookups = new ConcurrentHashMap<>();

    GrammeCache(String name, ReactiveBucket<String> entries, ObjectMapper mapper, JavaType type) {
        this.name = name;
        this.keys = new CacheKeys(name);
        this.entries = entries;
        this.mapper = mapper;
        this.type = type;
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
                        ? lookUp(keys.encode(key), result, true)
                        : lookUp(
                                keys.encode(key),
                                result.runSubscriptionOn(Infrastructure.getDefaultWorkerPool()),
                                false));
    }

    @Override
    public <K, V> Uni<V> getAsync(K key, Function<K, Uni<V>> method) {
        Uni<V> result = Uni.createFrom().deferred(() -> method.apply(key));
        // A caller on a worker thread may have a method that blocks before it returns its Uni.
        return Uni.createFrom()
                .deferred(() -> lookUp(
                        keys.encode(key),
                        Infrastructure.canCallerThreadBeBlocked()
                                ? result.runSubscriptionOn(Infrastructure.getDefaultWorkerPool())
                                : result,
                        false));
    }

    @SuppressWarnings("unchecked") // All values of a cache have one type.
    private <V> Uni<V> lookUp(String key, Uni<V> method, boolean blocks) {
        CompletableFuture<V> own = new CompletableFuture<>();
        CompletableFuture<V> shared = (CompletableFuture<V>) lookups.computeIfAbsent(key, unused -> own);
        if (shared == own) {
            Uni<Optional<String>> read = entries.get(key);
            Uni<V> load = method.call(value -> lookups.get(key) == own
                    ? store(key, value)
                    : Uni.createFrom().voidItem());
            (blocks ? Uni.createFrom().item(() -> read.await().indefinitely()) : read)
                    .onItemOrFailure()
                    .<V>transformToUni((entry, failure) -> {
                        if (failure != null) {
                            LOG.warnf("The cache %s can't be read, so its method is called: %s", name, failure);
                            return method;
                        }
                        return entry.map(json -> decode(json, load)).orElse(load);
                    })
                    .onTermination()
                    .invoke(() -> lookups.remove(key, own))
                    .subscribe()
                    .with(own::complete, own::completeExceptionally);
        }
        // A copy, so that a caller who cancels does not cancel the others.
        return CallerContext.uni(shared::copy);
    }

    private <V> Uni<V> decode(String json, Uni<V> otherwise) {
        try {
            V value = mapper.readValue(json, type);
            return Uni.createFrom().item(value);
        } catch (JsonProcessingException e) {
            LOG.warnf(
                    "An entry of the cache %s is replaced, because it can't be read: %s", name, e.getOriginalMessage());
            return otherwise;
        }
    }

    private Uni<Void> store(String key, @Nullable Object value) {
        return Uni.createFrom()
                .item(Unchecked.supplier(() -> mapper.writerFor(type).writeValueAsString(value)))
                .chain(json -> entries.put(key, json))
                .onFailure()
                .invoke(failure -> LOG.warnf("A result was not stored in the cache %s: %s", name, failure))
                .onFailure()
                .recoverWithNull();
    }

    @Override
    public Uni<Void> invalidate(Object key) {
        return Uni.createFrom()
                .item(() -> keys.encode(key))
                .chain(encoded -> invalidating(() -> lookups.remove(encoded), entries.delete(encoded)));
    }

    @Override
    public Uni<Void> invalidateAll() {
        return invalidateIf(key -> true);
    }

    /** Only short strings can be recovered from their keys. Entries with other keys are always invalidated. */
    @Override
    public Uni<Void> invalidateIf(Predicate<Object> predicate) {
        Predicate<String> matches = key -> keys.decode(key).map(predicate::test).orElse(true);
        Uni<Void> deletes = entries.list(Range.all().prefix(keys.prefix()))
                .map(Bucket.Entry::key)
                .filter(matches)
                .onItem()
                .transformToUniAndMerge(entries::delete)
                .onItem()
                .ignoreAsUni();
        return invalidating(() -> lookups.keySet().removeIf(matches), deletes);
    }

    /** Lookups from before a delete must store nothing, and those that overlap with it must serve no later caller. */
    private static Uni<Void> invalidating(Runnable forgetLookups, Uni<Void> delete) {
        return Uni.createFrom()
                .voidItem()
                .invoke(forgetLookups)
                .chain(() -> delete)
                .invoke(forgetLookups);
    }
}
