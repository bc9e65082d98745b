package dev.gramme.client;

import dev.gramme.client.transport.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One invocation of an API method, with all its requests and retries: a running {@link Task}. It carries the
 * credentials, and can be aborted by an interrupt, a cancellation or the closing of the client.
 *
 * <p>A call waits only through {@link #await}, so all its steps run on its executor, and an abort wakes it wherever it
 * waits. An aborted call still produces its own result, because only it knows whether its write may have been sent.
 */
final class Call {
    private final EventLoop loop;
    private final Executor executor;
    private final boolean isBlocking;
    private final Supplier<String> authorization;
    private final Map<String, String> headers;
    private final CallListener.Observation observation;
    private final List<Runnable> waits = new CopyOnWriteArrayList<>();
    private volatile String abortReason = "";

    /** The supplier may depend on the caller's thread, so a call that leaves that thread asks it now. */
    Call(
            EventLoop loop,
            Executor executor,
            boolean isBlocking,
            Supplier<String> authorization,
            Map<String, String> headers,
            CallListener.Observation observation) {
        this.observation = observation;
        this.loop = loop;
        this.executor = executor;
        this.isBlocking = isBlocking;
        this.authorization = isBlocking ? authorization : captured(authorization);
        this.headers = headers;
    }

    private static Supplier<String> captured(Supplier<String> authorization) {
        try {
            String header = authorization.get();
            return () -> header;
        } catch (RuntimeException noToken) {
            return () -> {
                throw noToken;
            };
        }
    }

    /** Returns a call with the same credentials that goes on after this one. It must run no code of the application. */
    Call detached() {
        return new Call(loop, Runnable::run, false, authorization, headers, failure -> {});
    }

    /** Like {@link #detached()}, with further headers. */
    Call detached(Map<String, String> further) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(further);
        return new Call(loop, Runnable::run, false, authorization, all, observation);
    }

    void hedged() {
        try {
            observation.hedged();
        } catch (RuntimeException e) {
            Calls.warn("The CallListener failed after a hedge: " + e);
        }
    }

    EventLoop loop() {
        return loop;
    }

    boolean isBlocking() {
        return isBlocking;
    }

    /** Returns the headers for an attempt, which must not be modified. Throws if the supplier of tokens does. */
    Map<String, String> headers() {
        String credentials = authorization.get();
        if (credentials.isEmpty()) {
            return headers;
        }
        Map<String, String> all = new HashMap<>(headers);
        all.put("Authorization", credentials);
        return all;
    }

    void abort(String reason) {
        abortReason = reason;
        waits.forEach(Runnable::run);
    }

    boolean isAborted() {
        return !abortReason.isEmpty();
    }

    String abortReason() {
        return abortReason;
    }

    /** Waits for an event that never fails, or for an abort, and continues on this call's executor. */
    <V> CompletableFuture<V> await(CompletableFuture<V> event, Supplier<V> ifAborted) {
        CompletableFuture<V> resumed = new CompletableFuture<>();
        Runnable aborted = () -> executor.execute(() -> resumed.complete(ifAborted.get()));
        waits.add(aborted);
        event.thenAccept(value -> {
            executor.execute(() -> resumed.complete(value));
            waits.remove(aborted);
        });
        if (isAborted()) {
            aborted.run();
        }
        return resumed;
    }

    /** Completes with false if the pause was cut short by an abort. */
    CompletableFuture<Boolean> pause(long nanos) {
        return await(
                new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS), () -> false);
    }

    /** Continues with {@code handler} if a step fails with a {@link GrammeException}. */
    static <V> CompletableFuture<V> recover(
            CompletableFuture<V> step, Function<GrammeException, CompletableFuture<V>> handler) {
        return step.exceptionallyCompose(
                failure -> unwrap(failure) instanceof GrammeException e ? handler.apply(e) : step);
    }

    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
