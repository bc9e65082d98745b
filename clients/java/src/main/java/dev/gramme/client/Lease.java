package dev.gramme.client;

import dev.gramme.client.transport.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The exclusive hold of a key for a limited time. See {@link Bucket#lease}. Thread-safe. */
public class Lease implements AutoCloseable {
    private final Calls calls;
    private final Leases leases;
    private final Leases.Terms terms;
    private final String etag;
    /** Has the credentials of the latest successful call, for a release that nobody waits for. */
    private volatile Call background;

    private volatile long endNanos;
    /** Once set, it stays, even if the response to an earlier renewal comes later. */
    private volatile boolean isOver;

    /** The time counts from {@code askedNanos}, before the request, because the node has begun to count after that. */
    Lease(Calls calls, Leases leases, Call background, Leases.Terms terms, String etag, long askedNanos) {
        this.calls = calls;
        this.leases = leases;
        this.background = background;
        this.terms = terms;
        this.etag = etag;
        this.endNanos = askedNanos + terms.duration().toNanos();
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

    Task<Boolean> renewal() {
        long askedNanos = System.nanoTime();
        Request request = Request.write("PATCH", terms.path())
                .with("Gramme-Ttl", Long.toString(BucketView.secondsRoundedUp(terms.duration())));
        return new Task<>(
                "renewLease",
                terms.bucket(),
                call -> leases.sendIfHeld(call, request, etag).thenApply(isHeld -> {
                    background = call.detached();
                    return renewed(isHeld, askedNanos + terms.duration().toNanos());
                }));
    }

    private synchronized boolean renewed(boolean isHeld, long untilNanos) {
        if (!isHeld) {
            isOver = true;
        } else if (untilNanos - endNanos > 0) {
            endNanos = untilNanos;
        }
        return !isOver;
    }

    Leases.Terms terms() {
        return terms;
    }

    /** Releases the lease in the background. */
    void abandon() {
        isOver = true;
        leases.cleanUp(background, terms, () -> delete(background));
    }

    private Task<Void> release() {
        isOver = true;
        return new Task<>(
                "releaseLease",
                terms.bucket(),
                call -> delete(call).whenComplete((done, failure) -> {
                    if (failure != null) {
                        abandon();
                    }
                }));
    }

    private CompletableFuture<Void> delete(Call call) {
        return leases.sendIfHeld(call, Request.write("DELETE", terms.path()), etag)
                .thenAccept(wasHeld -> {});
    }
}
