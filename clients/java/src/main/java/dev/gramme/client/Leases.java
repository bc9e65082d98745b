package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Acquires and releases the leases of a client, and sees to it that none stays without a holder. If a caller gives up,
 * or an outcome is unknown, it finishes the request in the background and releases the lease. Thread-safe.
 */
final class Leases {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_CLEANUPS = 1_024;

    /** A lease's key, and how long the lease lasts without a renewal. */
    record Terms(String bucket, String path, Duration duration) {}

    private final Calls calls;
    private final Requests requests;
    private final Set<CompletableFuture<?>> cleanups = ConcurrentHashMap.newKeySet();
    private final Set<HeldLock> locks = ConcurrentHashMap.newKeySet();
    private final WaitingLines waiters = new WaitingLines();
    private volatile boolean isClosing;

    Leases(Calls calls, Requests requests) {
        this.calls = calls;
        this.requests = requests;
    }

    /** Starts a task, and releases its result if the caller has cancelled or completed the future first. */
    @SuppressWarnings("ReferenceEquality")
    static <R> CompletableFuture<R> start(Calls calls, Task<R> task, Consumer<R> release) {
        CompletableFuture<R> acquired = new CompletableFuture<>();
        CompletableFuture<R> result = calls.start(task.map(value -> {
            acquired.complete(value);
            return value;
        }));
        result.whenComplete((delivered, failure) -> acquired.thenAccept(value -> {
            if (value != delivered) {
                release.accept(value);
            }
        }));
        return result;
    }

    /** @param create sends the conditional put, always with the same idempotency key */
    CompletableFuture<Optional<Lease>> acquire(
            Call call, Terms terms, Function<Call, CompletableFuture<Optional<Answer>>> create) {

        long askedNanos = System.nanoTime();
        Call background = call.detached();
        Function<Call, CompletableFuture<Optional<Lease>>> ask = sender -> create.apply(sender)
                .thenApply(created -> created.map(answer -> new Lease(
                        calls,
                        this,
                        background,
                        terms,
                        answer.fields().path("etag").asText(),
                        askedNanos)));
        return ask.apply(call).whenComplete((lease, failure) -> {
            if (failure != null && Call.unwrap(failure) instanceof OutcomeUnknownException) {
                // A repeat gets the first request's answer, or overtakes it. Either way, it tells the ETag.
                cleanUp(
                        background,
                        terms,
                        () -> ask.apply(background).thenAccept(granted -> granted.ifPresent(Lease::abandon)));
            }
        });
    }

    /** Returns false if the lease with this ETag has ended. */
    CompletableFuture<Boolean> sendIfHeld(Call call, Request request, String etag) {
        CompletableFuture<Boolean> isHeld =
                requests.write(call, request.with("If-Match", etag), true).thenApply(answer -> !answer.isAbsent());
        return Call.recover(isHeld, e -> e instanceof ConditionFailedException ? completedFuture(false) : isHeld);
    }

    /** Repeats a step while the cluster is unavailable, until the lease has expired anyway. */
    void cleanUp(Call background, Terms terms, Supplier<CompletableFuture<Void>> step) {
        long waitNanos = cleanups.size() < MAX_CLEANUPS ? terms.duration().toNanos() : 0;
        CompletableFuture<Void> cleanup = repeat(background, step, System.nanoTime() + waitNanos);
        cleanups.add(cleanup);
        cleanup.whenComplete((done, failure) -> cleanups.remove(cleanup));
    }

    private CompletableFuture<Void> repeat(Call call, Supplier<CompletableFuture<Void>> step, long endNanos) {
        return Call.recover(
                step.get(),
                e -> e.isTransient() && !isClosing && System.nanoTime() - endNanos < 0
                        ? call.pause(RETRY_NANOS).thenCompose(any -> repeat(call, step, endNanos))
                        : failedFuture(e));
    }

    WaitingLines waiters() {
        return waiters;
    }

    void add(HeldLock lock) {
        locks.add(lock);
        if (isClosing) {
            lock.lose();
        }
    }

    void remove(HeldLock lock) {
        locks.remove(lock);
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Takes all locks from their holders, and ends the waits for others. */
    void beginClosing() {
        isClosing = true;
        locks.forEach(HeldLock::lose);
    }

    /** Waits for the releases in flight. One cleanup may start another. */
    void awaitCleanups(long endNanos) {
        while (System.nanoTime() - endNanos < 0 && !cleanups.stream().allMatch(CompletableFuture::isDone)) {
            CompletableFuture.allOf(cleanups.toArray(CompletableFuture<?>[]::new))
                    .handle((done, failure) -> true)
                    .completeOnTimeout(false, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .join();
        }
    }
}
