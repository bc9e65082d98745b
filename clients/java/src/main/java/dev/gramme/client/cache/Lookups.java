package dev.gramme.client.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.cache.CacheKeys.Key;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers of one key share a run of the method. A run may hang, so a new caller starts another one if
 * the latest is overdue, or if a caller has given up on it. Without a new caller, one of those who wait does so. The
 * first result serves them all. Thread-safe.
 */
final class Lookups {
    private static final long MAX_SHARED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Key, Lookup> open = new ConcurrentHashMap<>();
    private final long waitNanos;

    Lookups(Duration timeToLive) {
        waitNanos = Math.min(timeToLive.toNanos(), MAX_SHARED_NANOS);
    }

    /**
     * Returns the result of this caller's run or of another's.
     *
     * @param takeover starts the run if the caller has first waited in vain
     * @param run is told whether its result may still be stored, which an invalidation forbids
     */
    CompletableFuture<Cached> share(
            Key key, Executor takeover, Function<BooleanSupplier, CompletableFuture<Cached>> run) {
        Lookup lookup = open.computeIfAbsent(key, Lookup::new);
        CompletableFuture<Cached> caller = new CompletableFuture<>();
        BooleanSupplier isCurrent = () -> open.get(key) == lookup;
        Runnable start = () -> completedFuture(isCurrent)
                .thenCompose(run)
                .whenComplete((result, failure) -> lookup.ended(caller, result, failure));
        if (lookup.join(caller, () -> takeover.execute(start))) {
            start.run();
        }
        caller.whenComplete((result, failure) -> lookup.leave(caller));
        return caller;
    }

    void forget(Predicate<String> keys) {
        open.keySet().removeIf(key -> keys.test(key.stored()));
    }

    private final class Lookup {
        private final Key key;
        private final Set<CompletableFuture<Cached>> callers = new HashSet<>();
        /** The callers that have not run the method, each with the means to do so. */
        private final Map<CompletableFuture<Cached>, Runnable> waiters = new LinkedHashMap<>();

        private CompletableFuture<Boolean> timer = new CompletableFuture<>();
        /** The caller that has started the latest run; null if the next caller must start one. */
        private @Nullable CompletableFuture<Cached> runner;

        private long overdueNanos;

        Lookup(Key key) {
            this.key = key;
        }

        /** Returns whether the caller must run the method. */
        synchronized boolean join(CompletableFuture<Cached> caller, Runnable takeover) {
            callers.add(caller);
            if (runner != null && System.nanoTime() - overdueNanos < 0) {
                waiters.put(caller, takeover);
                return false;
            }
            appoint(caller);
            return true;
        }

        private void appoint(CompletableFuture<Cached> caller) {
            runner = caller;
            overdueNanos = System.nanoTime() + waitNanos;
            timer.complete(false);
            timer = new CompletableFuture<Boolean>().completeOnTimeout(true, MAX_SHARED_NANOS, TimeUnit.NANOSECONDS);
            timer.thenAccept(isOverdue -> {
                if (isOverdue) {
                    successor().ifPresent(Runnable::run);
                }
            });
        }

        private synchronized Optional<Runnable> successor() {
            Optional<CompletableFuture<Cached>> next = waiters.keySet().stream().findFirst();
            next.ifPresent(this::appoint);
            return next.map(waiters::remove);
        }

        synchronized void leave(CompletableFuture<Cached> caller) {
            waiters.remove(caller);
            if (callers.remove(caller)) {
                overdueNanos = System.nanoTime();
                // A run that is merely slow should still fill the cache, and one that hangs must not stay forever.
                CompletableFuture.delayedExecutor(waitNanos, TimeUnit.NANOSECONDS, Runnable::run)
                        .execute(this::dropIfDeserted);
            }
        }

        private synchronized void dropIfDeserted() {
            if (callers.isEmpty()) {
                open.remove(key, this);
            }
        }

        void ended(CompletableFuture<Cached> starter, Cached result, @Nullable Throwable failure) {
            for (CompletableFuture<Cached> caller : served(starter, failure == null)) {
                if (failure == null) {
                    caller.complete(result);
                } else {
                    caller.completeExceptionally(SharedCache.unwrap(failure));
                }
            }
        }

        /** The failure of an earlier run concerns only its own caller. */
        private synchronized List<CompletableFuture<Cached>> served(
                CompletableFuture<Cached> starter, boolean hasResult) {
            if (!hasResult && starter != runner) {
                callers.remove(starter);
                return List.of(starter);
            }
            open.remove(key, this);
            runner = null;
            List<CompletableFuture<Cached>> all = List.copyOf(callers);
            callers.clear();
            waiters.clear();
            timer.complete(false);
            return all;
        }
    }
}
