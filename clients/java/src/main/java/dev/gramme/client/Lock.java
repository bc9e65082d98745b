package dev.gramme.client;

import dev.gramme.client.transport.Operation;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A lock that {@link Locks} has acquired. It renews itself until it is closed or lost, and belongs to no thread.
 *
 * <p>A process can pause right after {@link #isHeld} has returned true. So guard each write: in Gramme with {@link
 * Transaction#holding}, and elsewhere with the {@link #token}.
 */
public class Lock implements AutoCloseable {
    private final HeldLock held;
    private final long token;
    private final Supplier<Operation> check;

    Lock(HeldLock held, long token, Supplier<Operation> check) {
        this.held = held;
        this.token = token;
        this.check = check;
    }

    /** Returns the fencing token, which is greater than that of every earlier holder of this lock. */
    public long token() {
        return token;
    }

    /** Whether the lock is neither closed nor lost. This sends no request. */
    public boolean isHeld() {
        return held.isHeld();
    }

    /**
     * Completes with this lock, on the client's executor, if a renewal is refused, if none has succeeded for 90% of the
     * lease, or if the client is closed. It never completes after {@link #close}.
     */
    public CompletionStage<Lock> lost() {
        return held.lost().thenApply(any -> this);
    }

    /** Releases the lock, unless it was lost. If that fails, it throws, and the client tries on in the background. */
    @Override
    public void close() {
        held.close();
    }

    /** The asynchronous form of {@link #close}. */
    public CompletionStage<Void> closeAsync() {
        return held.closeAsync();
    }

    Operation check() {
        return check.get();
    }

    void lose() {
        held.lose();
    }
}
