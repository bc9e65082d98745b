package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.transport.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Named locks in a strong bucket, shared with all Java and TypeScript clients. They are not reentrant, and fair only
 * among the waiters of one client. Immutable and thread-safe.
 *
 * <p>An attempt takes a {@link Lease}, draws a token, and renews the lease. The renewal proves that the token was drawn
 * while the lease was held, so tokens have the same order as holders.
 */
public class Locks {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Calls calls;
    private final Leases leases;
    private final BucketTasks<String> bucket;
    private final Duration duration;

    Locks(Calls calls, Leases leases, BucketTasks<String> bucket, Duration duration) {
        this.calls = calls;
        this.leases = leases;
        this.bucket = bucket;
        this.duration = BucketView.wholeSeconds("a lock's lease", duration);
    }

    /** Sets how long a lock outlives a holder that has crashed: whole seconds, and 30 by default. */
    public Locks withLease(Duration time) {
        return new Locks(calls, leases, bucket, time);
    }

    /**
     * Waits for a lock, also through an outage. An attempt that is in flight when the wait ends is finished.
     *
     * @throws LockTimeoutException if another holder still has the lock
     * @throws GrammeException if the cluster is still unavailable, or the thread is interrupted
     */
    public Lock acquire(String name, Duration wait) {
        return calls.block(required(name, wait));
    }

    /** Acquires a lock if it is free now. */
    public Optional<Lock> tryAcquire(String name) {
        return tryAcquire(name, Duration.ZERO);
    }

    /** Like {@link #acquire}, but the result is empty if another holder still has the lock. */
    public Optional<Lock> tryAcquire(String name, Duration wait) {
        return calls.block(optional(name, wait));
    }

    /** The asynchronous form of {@link #acquire}. Cancelling this stage, but not a derived one, leaves nothing held. */
    public CompletionStage<Lock> acquireAsync(String name, Duration wait) {
        return Leases.start(calls, required(name, wait), Lock::lose);
    }

    /** The asynchronous form of {@link #tryAcquire(String, Duration)}. */
    public CompletionStage<Optional<Lock>> tryAcquireAsync(String name, Duration wait) {
        return Leases.start(calls, optional(name, wait), lock -> lock.ifPresent(Lock::lose));
    }

    private Task<Lock> required(String name, Duration wait) {
        return optional(name, wait).map(lock -> lock.orElseThrow(() -> new LockTimeoutException(name, wait)));
    }

    private Task<Optional<Lock>> optional(String name, Duration wait) {
        return new Task<>("acquireLock", bucket.view().name(), call -> new Contender(call, name, wait).start());
    }

    /** One caller's wait for a lock. */
    private final class Contender {
        private final Call call;
        private final String name;
        private final String key;
        private final long startNanos = System.nanoTime();
        private final long waitNanos;
        private final CompletableFuture<Optional<Lock>> result = new CompletableFuture<>();

        Contender(Call call, String name, Duration wait) {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("a lock's name can't be empty");
            }
            this.call = call;
            this.name = name;
            this.key = "lock:" + name;
            this.waitNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
        }

        CompletableFuture<Optional<Lock>> start() {
            String path = bucket.view().path(key);
            CompletableFuture<Boolean> turn = leases.waiters().join(path);
            // A waiter whose time ends before its turn still makes one attempt.
            follow(
                    turn.isDone()
                            ? turn.thenCompose(any -> attempt())
                            : call.await(turn.completeOnTimeout(false, waitNanos, TimeUnit.NANOSECONDS), () -> false)
                                    .thenCompose(any -> attemptIfFree()),
                    FIRST_PAUSE_NANOS);
            return result.whenComplete((lock, failure) -> leases.waiters().leave(path, turn));
        }

        private void follow(CompletableFuture<Optional<Lock>> attempt, long pauseNanos) {
            attempt.whenComplete((lock, failure) -> {
                long leftNanos = waitNanos - (System.nanoTime() - startNanos);
                boolean maySucceedLater = failure == null
                        ? lock.isEmpty()
                        : Call.unwrap(failure) instanceof GrammeException e && e.isTransient() && !call.isAborted();
                if (maySucceedLater && leftNanos > 0) {
                    long nanos = Math.min(leftNanos, ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos));
                    follow(
                            call.pause(nanos).thenCompose(any -> attemptIfFree()),
                            Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos));
                } else if (failure == null) {
                    result.complete(lock);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }

        /** A refused write costs the nodes an fsync, and a read does not. */
        private CompletableFuture<Optional<Lock>> attemptIfFree() {
            if (leases.isClosing()) {
                call.abort("the client is closed");
            }
            return bucket.fetch(call, key)
                    .thenCompose(read -> read.isAbsent() ? attempt() : completedFuture(Optional.empty()));
        }

        private CompletableFuture<Optional<Lock>> attempt() {
            String owner = '"' + UUID.randomUUID().toString() + '"';
            Operation put = bucket.view().expiringAfter(duration).withJson("put", key, "{\"owner\":" + owner + "}");
            Supplier<Operation> check =
                    () -> bucket.view().withJson("check", key, "{\"if\":{\"/owner\":{\"equals\":" + owner + "}}}");
            return bucket.lease(call, key, put, duration)
                    .thenCompose(
                            lease -> lease.isPresent() ? fence(lease.get(), check) : completedFuture(Optional.empty()));
        }

        private CompletableFuture<Optional<Lock>> fence(Lease lease, Supplier<Operation> check) {
            return new FencingTokens(bucket)
                    .next(call, name)
                    .thenCompose(token -> lease.renewal().work().apply(call).thenApply(any -> token))
                    .thenApply(token -> {
                        Lock lock = new HeldLock(calls, leases, lease).start(token, check);
                        return Optional.of(lock).filter(Lock::isHeld);
                    })
                    .whenComplete((lock, failure) -> {
                        if (failure != null) {
                            lease.abandon();
                        }
                    });
        }
    }
}
