package dev.gramme.client.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.cache.CacheKeys.Key;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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

    private final String name;
    private final CacheKeys keys;
    private final Entries entries;
    private final Results results;
    private final Lookups lookups;
    private final Lookups insertions;
    /** The keys whose methods are running on a thread. A nested call for one of them would wait for itself. */
    private final Set<Map.Entry<Thread, Key>> running = ConcurrentHashMap.newKeySet();

    private final Counts counts = new Counts(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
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

    /** The statistics of this instance. A call that shares another's run counts as a hit. */
    public record Counts(LongAdder hits, LongAdder misses, LongAdder puts, LongAdder removals) {}

    public SharedCache(Gramme gramme, Outage outage, TrustedClasses classes, Settings settings) {
        this(gramme, outage, classes, settings, type -> List.of());
    }

    /** @param secretFields those of a class that must not reach the cluster. See {@code LocalEntries} */
    public SharedCache(
            Gramme gramme,
            Outage outage,
            TrustedClasses classes,
            Settings settings,
            Function<Class<?>, List<Field>> secretFields) {
        this.name = settings.name();
        this.keys = new CacheKeys(name);
        AsyncBucket<String> bucket =
                gramme.bucket(settings.bucket(), String.class).withSecretKeys().async();
        this.entries = new Entries(bucket.expiringAfter(settings.timeToLive()), keys.prefix(), outage, this::warnOnce);
        this.results = new Results(settings.type(), entries, classes, secretFields, this::warnOnce);
        this.lookups = new Lookups(settings.timeToLive());
        this.insertions = new Lookups(Duration.ofDays(1));
        classes.trust(settings.type());
    }

    public Counts counts() {
        return counts;
    }

    /** Returns empty for a miss. */
    public CompletableFuture<Optional<Cached>> find(Object arguments) {
        return keyOf(arguments)
                .map(key -> results.read(key).thenApply(Results.Found::hit))
                .orElse(completedFuture(Optional.empty()))
                .thenApply(hit -> {
                    (hit.isPresent() ? counts.hits : counts.misses).increment();
                    return hit;
                });
    }

    /**
     * Returns the cached result, or runs the method and stores its result. Cancelling affects no other caller.
     *
     * @param blocks whether to wait for the read, so that the method runs on the caller's thread, unless it takes over
     *     from a run that hangs
     */
    public CompletableFuture<Cached> get(
            Object arguments, Supplier<? extends CompletionStage<?>> method, boolean blocks) {
        return get(arguments, method, blocks, CompletableFuture::runAsync);
    }

    /** Like {@link #get}, but also waits for other callers, so that the method runs on no other thread. */
    public CompletableFuture<Cached> getOnThisThread(Object arguments, Supplier<? extends CompletionStage<?>> method) {
        CompletableFuture<Runnable> turn = new CompletableFuture<>();
        CompletableFuture<Cached> result = get(arguments, method, true, turn::complete);
        result.whenComplete((value, failure) -> turn.complete(() -> {}));
        turn.join().run();
        return result;
    }

    private CompletableFuture<Cached> get(
            Object arguments, Supplier<? extends CompletionStage<?>> method, boolean blocks, Executor takeover) {
        Key key = keyOf(arguments).orElse(null);
        if (key == null || running.contains(Map.entry(Thread.currentThread(), key))) {
            counts.misses.increment();
            return completedFuture(method).thenCompose(own -> own.get().thenApply(Cached::new));
        }
        AtomicBoolean hasMissed = new AtomicBoolean();
        CompletableFuture<Cached> result = lookups.share(key, takeover, isCurrent -> {
            CompletableFuture<Results.Found> read = results.read(key);
            return (blocks ? completedFuture(read.join()) : read).thenCompose(found -> {
                hasMissed.set(found.hit().isEmpty());
                return found.hit().isPresent()
                        ? completedFuture(found.hit().get())
                        : fill(key, run(key, method), isCurrent, found.ticket());
            });
        });
        result.whenComplete(
                (value, failure) -> (hasMissed.get() || failure != null ? counts.misses : counts.hits).increment());
        return result;
    }

    private CompletionStage<?> run(Key key, Supplier<? extends CompletionStage<?>> method) {
        Map.Entry<Thread, Key> run = Map.entry(Thread.currentThread(), key);
        running.add(run);
        try {
            return method.get();
        } finally {
            running.remove(run);
        }
    }

    private CompletionStage<Cached> fill(
            Key key, CompletionStage<?> run, BooleanSupplier isCurrent, Optional<String> ticket) {
        return run.thenApply(Cached::new)
                .thenCompose(result -> isCurrent.getAsBoolean()
                        ? counted(results.write(key, result.value(), ticket)).thenApply(isStored -> result)
                        : completedFuture(result));
    }

    /** Replaces an entry. If the value can't be stored, the old entry is deleted. */
    public CompletableFuture<Void> put(Object arguments, @Nullable Object value) {
        return keyOf(arguments).map(key -> replace(key, value)).orElseGet(CompletableFuture::allOf);
    }

    private CompletableFuture<Void> replace(Key key, @Nullable Object value) {
        lookups.forget(key.stored()::equals);
        return counted(results.write(key, value, Optional.empty()))
                .thenCompose(isStored -> isStored ? CompletableFuture.allOf() : entries.discard(key.stored()));
    }

    /** Returns the present value, or empty for the first caller. Across instances this needs a strong bucket. */
    public CompletableFuture<Optional<Cached>> putIfAbsent(Object arguments, @Nullable Object value) {
        Cached own = new Cached(value);
        return keyOf(arguments)
                .map(key -> insertions.share(key, CompletableFuture::runAsync, isCurrent -> insert(key, own)))
                .orElse(completedFuture(own))
                .thenApply(first -> first == own ? Optional.empty() : Optional.of(first));
    }

    private CompletableFuture<Cached> insert(Key key, Cached own) {
        return counted(results.create(key, own.value()))
                .thenCompose(isFirst -> isFirst
                        ? completedFuture(own)
                        : results.read(key)
                                .thenCompose(found -> found.hit()
                                        .map(CompletableFuture::completedFuture)
                                        .orElseGet(
                                                () -> replace(key, own.value()).thenApply(done -> own))));
    }

    /** Lookups from before a delete must store nothing, and those that overlap with it must serve no later caller. */
    public CompletableFuture<Void> invalidate(Object arguments) {
        String key = keyOf(arguments).map(Key::stored).orElse(null);
        if (key == null) {
            return CompletableFuture.allOf();
        }
        lookups.forget(key::equals);
        return entries.delete(key).thenRun(() -> {
            lookups.forget(key::equals);
            counts.removals.increment();
        });
    }

    /** Only short strings can be recovered from their keys. Entries with other keys are always invalidated. */
    public CompletableFuture<Void> invalidateIf(Predicate<Object> predicate) {
        Predicate<String> matches = key -> keys.decode(key).map(predicate::test).orElse(true);
        lookups.forget(matches);
        return entries.delete(matches).thenRun(() -> lookups.forget(matches));
    }

    private Optional<Key> keyOf(Object arguments) {
        try {
            return Optional.of(keys.of(arguments));
        } catch (RuntimeException e) {
            warnOnce("can't make a key of some arguments, so their method runs each time. Choose simpler ones", e);
            return Optional.empty();
        }
    }

    private CompletableFuture<Boolean> counted(CompletableFuture<Boolean> write) {
        return write.thenApply(isStored -> {
            counts.puts.add(isStored ? 1 : 0);
            return isStored;
        });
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
