package dev.gramme.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A lock that {@link Locks} has acquired. It renews itself until it is closed or lost, and belongs to no thread.
 *
 * <p>A process can pause right after {@link #isHeld} has returned true. So guard each write: in Gramme with {@link
 * Transaction#holding}, and elsewhere with the {@link #token}.
 */
public class Lock implements AutoCloseable {
    private final Calls calls;
    private final Leases leases;
    private final Lease lease;
    private final long token;
    private final Supplier<Operation> check;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final CompletableFuture<Lock> loss = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> timer = new CompletableFuture<>();

    Lock(Calls calls, Leases leases, Lease lease, long token, Supplier<Operation> check) {
        this.calls = calls;
        this.leases = leases;
        this.lease = lease;
        this.token = token;
        this.check = check;
    }

    /** Returns the fencing token, which is greater than that of every earlier holder of this lock. */
    public long token() {
        return token;
    }

    /** Whether the lock is neither closed nor lost. This sends no request. */
    public boolean isHeld() {
        if (trustedNanos() <= 0) {
            lose();
        }
        return !hasEnded.get();
    }

    /**
     * Completes with this lock, on the client's executor, if a renewal is refused, if none has succeeded for 90% of the
     * lease, or if the client is closed. It never completes after {@link #close}.
     */
    public CompletionStage<Lock> lost() {
        return loss.copy();
    }

    /** Releases the lock, unless it was lost. If that fails, it throws, and the client tries on in the background. */
    @Override
    public void close() {
        if (end()) {
            lease.close();
        }
    }

    /** The asynchronous form of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        return end() ? lease.closeAsync() : CompletableFuture.allOf();
    }

    /** The last tenth of the lease is a margin for the nodes' clocks. */
    private long trustedNanos() {
        return lease.remaining().toNanos() - lease.terms().duration().toNanos() / 10;
    }

    /** A renewal that hangs delays neither the next one nor the news of the loss. */
    void keepRenewing() {
        long pauseNanos = Math.min(lease.terms().duration().toNanos() / 3, trustedNanos());
        timer = new CompletableFuture<Boolean>().completeOnTimeout(true, pauseNanos, TimeUnit.NANOSECONDS);
        timer.thenRunAsync(this::renew, calls::execute);
    }

    private void renew() {
        if (isHeld()) {
            keepRenewing();
            lease.renewAsync().thenAccept(isRenewed -> {
                if (!isRenewed) {
                    lose();
                }
            });
        }
    }

    void lose() {
        if (end()) {
            calls.execute(() -> loss.complete(this));
            lease.abandon();
        }
    }

    private boolean end() {
        boolean isFirst = hasEnded.compareAndSet(false, true);
        timer.cancel(false);
        leases.remove(this);
        return isFirst;
    }

    Operation check() {
        return check.get();
    }
}
