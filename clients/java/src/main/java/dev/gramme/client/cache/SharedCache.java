package dev.gramme.client.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.values.Comparison;
import dev.gramme.client.values.Fields;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache in a bucket. If an entry can't be read or stored, the caller gets the method's own result, and the reason is
 * logged once. A failed invalidation is reported to the caller, because it leaves a stale entry. Thread-safe.
 */
public final class SharedCache {
    /** The key of a method without arguments. Several arguments are passed as an array. */
    public static final Object NO_ARGUMENTS = new Object();

    private static final System.Logger LOG = System.getLogger(Gramme.class.getName());
    private static final Duration MAX_SHARED_RUN = Duration.ofSeconds(10);

    private final String name;
    /** Begins each entry. It is not JSON, so version 0.5 misses, and does not take the entry for a result. */
    private final String header;

    private final CacheKeys keys;
    private final TrustedClasses classes;
    private final Entries entries;
    private final Lookups lookups;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /**
     * The settings of a cache.
     *
     * @param type the declared type of the results, or empty. Entries for another type are misses
     */
    public record Settings(String name, String bucket, Duration timeToLive, String type) {
        public Settings {
            if (!bucket.matches("[A-Za-z0-9._-]{1,64}")) {
                throw new IllegalArgumentException(
                        "'" + bucket + "' can't be the name of a bucket. Set the bucket of the cache " + name
                                + " to at most 64 letters, digits, dots, dashes or underscores");
            }
            if (timeToLive.toSeconds() < 1 || timeToLive.toDays() > 3_650) {
                throw new IllegalArgumentException("the entries of the cache " + name
                        + " must live from one second to ten years, not " + timeToLive);
            }
        }
    }

    public SharedCache(Gramme gramme, Outage outage, TrustedClasses classes, Settings settings) {
        this.name = settings.name();
        this.header = '#' + settings.type() + '\n';
        this.keys = new CacheKeys(name);
        this.classes = classes;
        AsyncBucket<String> bucket = gramme.async().bucket(settings.bucket(), String.class);
        this.entries = new Entries(bucket.expiringAfter(settings.timeToLive()), keys.prefix(), outage, this::warnOnce);
        this.lookups = new Lookups(Collections.min(List.of(settings.timeToLive(), MAX_SHARED_RUN)));
        classes.trust(settings.type());
    }

    /** Returns empty for a miss. */
    public CompletableFuture<Optional<Cached>> find(Object key) {
        return read(keys.encode(key));
    }

    /**
     * Returns the cached result, or runs the method and stores its result. Cancelling affects no other caller.
     *
     * @param blocks whether to wait for the read, so that the method runs on the caller's thread
     */
    public CompletableFuture<Cached> get(Object key, Supplier<? extends CompletionStage<?>> method, boolean blocks) {
        String encoded = keys.encode(key);
        return lookups.share(encoded, isCurrent -> {
            CompletableFuture<Optional<Cached>> read = read(encoded);
            return (blocks ? completedFuture(read.join()) : read)
                    .thenCompose(hit ->
                            hit.isPresent() ? completedFuture(hit.get()) : fill(encoded, method.get(), isCurrent));
        });
    }

    private CompletionStage<Cached> fill(String key, CompletionStage<?> run, BooleanSupplier isCurrent) {
        return run.thenApply(Cached::new)
                .thenCompose(result -> isCurrent.getAsBoolean()
                        ? write(key, result.value()).thenApply(isStored -> result)
                        : completedFuture(result));
    }

    /** Replaces an entry. If the value can't be stored, the old entry is deleted. */
    public CompletableFuture<Void> put(Object key, @Nullable Object value) {
        String encoded = keys.encode(key);
        lookups.forget(encoded);
        return write(encoded, value)
                .thenCompose(isStored -> isStored ? CompletableFuture.allOf() : entries.discard(encoded));
    }

    /** Lookups from before a delete must store nothing, and those that overlap with it must serve no later caller. */
    public CompletableFuture<Void> invalidate(Object key) {
        String encoded = keys.encode(key);
        lookups.forget(encoded);
        return entries.delete(encoded).thenRun(() -> lookups.forget(encoded));
    }

    /** Only short strings can be recovered from their keys. Entries with other keys are always invalidated. */
    public CompletableFuture<Void> invalidateIf(Predicate<Object> predicate) {
        Predicate<String> matches = key -> keys.decode(key).map(predicate::test).orElse(true);
        lookups.forget(matches);
        return entries.delete(matches).thenRun(() -> lookups.forget(matches));
    }

    private CompletableFuture<Optional<Cached>> read(String key) {
        return entries.read(key).thenApply(found -> {
            try {
                return found.filter(entry -> entry.startsWith(header))
                        .map(entry -> new Cached(EntryReader.read(entry.substring(header.length()), classes)));
            } catch (IllegalArgumentException e) {
                warnOnce("replaces entries that it can't read", e);
                return Optional.empty();
            }
        });
    }

    private CompletableFuture<Boolean> write(String key, @Nullable Object result) {
        try {
            String json = EntryWriter.write(result, classes);
            // The constructor of a record may change its arguments.
            Comparison.difference(result, EntryReader.read(json, classes), Fields::of)
                    .ifPresent(difference -> {
                        throw new IllegalArgumentException(difference);
                    });
            return entries.write(key, header + json);
        } catch (RuntimeException e) {
            warnOnce("can't hold a result, so its method runs each time. Return plain data, such as records", e);
            return completedFuture(false);
        }
    }

    private void warnOnce(String consequence, Throwable reason) {
        LOG.log(
                warned.add(consequence) ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                () -> "The cache " + name + ' ' + consequence + ": "
                        + unwrap(reason).getMessage());
    }

    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
