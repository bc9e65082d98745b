package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The exclusive hold of a key for a limited time. See {@link Bucket#lease}. Thread-safe. */
public class Lease implements AutoCloseable {
    private final Calls calls;
    private final Requests requests;
    private final String bucket;
    private final String path;
    private final String etag;
    private final Duration duration;
    private volatile long endNanos;
    /** Once set, it stays, even if the response to an earlier renewal comes later. */
    private volatile boolean isOver;

    /** The time counts from {@code askedNanos}, before the request, because the node has begun to count after that. */
    Lease(Calls calls, Requests requests, String bucket, String path, String etag, Duration duration, long askedNanos) {
        this.calls = calls;
        this.requests = requests;
        this.bucket = bucket;
        this.path = path;
        this.etag = etag;
        this.duration = duration;
        this.endNanos = askedNanos + duration.toNanos();
    }

    /** Returns how long the lease still lasts. Stop your work earlier, by as much as the nodes' clocks may differ. */
    public Duration remaining() {
        return Duration.ofNanos(isOver ? 0 : Math.max(0, endNanos - System.nanoTime()));
    }

    /** Extends the lease to its full duration from now, and returns false if it was lost. */
    public boolean renew() {
        return calls.block(renewal());
    }

    /** The asynchronous form of {@link #renew}. */
    public CompletionStage<Boolean> renewAsync() {
        return calls.start(renewal());
    }

    /** Releases the lease, unless it was lost. An interrupted thread releases it too, and stays interrupted. */
    @Override
    public void close() {
        calls.blockUninterruptibly(release());
    }

    /** The asynchronous form of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        return calls.start(release());
    }

    private Task<Boolean> renewal() {
        long askedNanos = System.nanoTime();
        Request request =
                Request.write("PATCH", path).with("Gramme-Ttl", Long.toString(BucketView.secondsRoundedUp(duration)));
        return new Task<>(
                "renewLease",
                bucket,
                call -> sendIfHeld(call, request).thenApply(isHeld -> {
                    if (isHeld) {
                        endNanos = askedNanos + duration.toNanos();
                    } else {
                        isOver = true;
                    }
                    return !isOver;
                }));
    }

    private Task<Void> release() {
        isOver = true;
        return new Task<>(
                "releaseLease",
                bucket,
                call -> sendIfHeld(call, Request.write("DELETE", path)).thenAccept(wasHeld -> {}));
    }

    private CompletableFuture<Boolean> sendIfHeld(Call call, Request request) {
        CompletableFuture<Boolean> isHeld =
                requests.write(call, request.with("If-Match", etag), true).thenApply(answer -> !answer.isAbsent());
        return Call.recover(isHeld, e -> e instanceof ConditionFailedException ? completedFuture(false) : isHeld);
    }
}
