package dev.gramme.client.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers of one key share a run of the method. A run may hang, so a new caller starts another one if
 * the latest is overdue, or if a caller has given up on it. The first result serves all who wait. Thread-safe.
 */
final class Lookups {
    private final Map<String, Lookup> open = new ConcurrentHashMap<>();
    private final long patienceNanos;

    Lookups(Duration patience) {
        patienceNanos = patience.toNanos();
    }

    /** @param run is told whether its result may still be stored, which an invalidation forbids */
    CompletableFuture<Cached> share(String key, Function<BooleanSupplier, CompletableFuture<Cached>> run) {
        Lookup lookup = open.computeIfAbsent(key, Lookup::new);
        CompletableFuture<Cached> caller = new CompletableFuture<>();
        if (lookup.join(caller)) {
            BooleanSupplier isCurrent = () -> open.get(key) == lookup;
            completedFuture(isCurrent)
                    .thenCompose(run)
                    .whenComplete((result, failure) -> lookup.ended(caller, result, failure));
        }
        caller.whenComplete((result, failure) -> lookup.leave(caller));
        return caller;
    }

    void forget(String key) {
        open.remove(key);
    }

    void forget(Predicate<String> keys) {
        open.keySet().removeIf(keys);
    }

    private final class Lookup {
        private final String key;
        private final Set<CompletableFuture<Cached>> callers = new HashSet<>();
        /** The caller that has started the latest run; null if the next caller must start one. */
        private @Nullable CompletableFuture<Cached> runner;

        private long overdueNanos;

        Lookup(String key) {
            this.key = key;
        }

        /** Returns whether the caller must run the method. */
        synchronized boolean join(CompletableFuture<Cached> caller) {
            callers.add(caller);
            if (runner != null && System.nanoTime() - overdueNanos < 0) {
                return false;
            }
            runner = caller;
            overdueNanos = System.nanoTime() + patienceNanos;
            return true;
        }

        synchronized void leave(CompletableFuture<Cached> caller) {
            if (callers.remove(caller)) {
                overdueNanos = System.nanoTime();
                // A run that is merely slow should still fill the cache, and one that hangs must not stay forever.
                CompletableFuture.delayedExecutor(patienceNanos, TimeUnit.NANOSECONDS, Runnable::run)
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
            return all;
        }
    }
}
