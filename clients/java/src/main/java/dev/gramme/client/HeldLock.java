package dev.gramme.client;

import dev.gramme.client.transport.Operation;
import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Renews a {@link Lock}. It refers to that object only weakly, and so notices when nobody can close it any more. */
final class HeldLock {
    private final Calls calls;
    private final Leases leases;
    private final Lease lease;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final CompletableFuture<Boolean> loss = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> timer = new CompletableFuture<>();
    private volatile @Nullable WeakReference<Lock> handle;

    HeldLock(Calls calls, Leases leases, Lease lease) {
        this.calls = calls;
        this.leases = leases;
        this.lease = lease;
    }

    /** Starts the renewals, and returns the application's object. */
    Lock start(long token, Supplier<Operation> check) {
        Lock lock = new Lock(this, token, check);
        handle = new WeakReference<>(lock);
        leases.add(this);
        keepRenewing();
        return lock;
    }

    boolean isHeld() {
        if (trustedNanos() <= 0) {
            lose();
        }
        return !hasEnded.get();
    }

    CompletionStage<Boolean> lost() {
        return loss;
    }

    void close() {
        if (end()) {
            lease.close();
        }
    }

    CompletionStage<Void> closeAsync() {
        return end() ? lease.closeAsync() : CompletableFuture.allOf();
    }

    /** The last tenth of the lease is a margin for the nodes' clocks. */
    private long trustedNanos() {
        return lease.remaining().toNanos() - lease.terms().duration().toNanos() / 10;
    }

    /** A renewal that hangs delays neither the next one nor the news of the loss. */
    private void keepRenewing() {
        long pauseNanos = Math.min(lease.terms().duration().toNanos() / 3, trustedNanos());
        timer = new CompletableFuture<Boolean>().completeOnTimeout(true, pauseNanos, TimeUnit.NANOSECONDS);
        timer.thenRunAsync(this::renew, calls::execute);
    }

    private void renew() {
        if (isHeld()) {
            warnIfForgotten();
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
            calls.execute(() -> loss.complete(true));
            lease.abandon();
        }
    }

    private boolean end() {
        boolean isFirst = hasEnded.compareAndSet(false, true);
        timer.cancel(false);
        leases.remove(this);
        return isFirst;
    }

    /** The work that it protects may still be running, so the lock is not released. */
    private void warnIfForgotten() {
        WeakReference<Lock> known = handle;
        if (known != null && known.refersTo(null)) {
            handle = null;
            Calls.warn(
                    "The lock " + lease.terms().path() + " was never closed, and stays held until the client is closed."
                            + " Acquire it in a try-with-resources statement");
        }
    }
}
