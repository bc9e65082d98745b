package dev.gramme.runtime.loops;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.admin.ClaimRequest;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the claim algorithm, which assigns the partitions of a new ring to members. For a large ring that takes seconds,
 * so it gets a thread of its own. On the {@link ControlLoop}, which also answers pings, it would make this node look
 * dead. The thread ends when it has nothing to do.
 */
final class ClaimWorker implements AutoCloseable {
    /** Requests that may wait for the thread. */
    private static final int MAX_WAITING = 16;

    private static final long IDLE_SECONDS = 10;

    private final Consumer<Throwable> onFailure;
    private final ThreadPoolExecutor thread;

    /** @param onFailure receives any exception of a computation */
    ClaimWorker(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                Thread.ofPlatform().name("gramme-claims").daemon().factory());
        this.thread.allowCoreThreadTimeOut(true);
    }

    /** @return false if too many requests wait; {@code done} is not called then */
    boolean compute(ClaimRequest request, Consumer<Ring> done) {
        try {
            thread.execute(() -> run(request, done));
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    private void run(ClaimRequest request, Consumer<Ring> done) {
        try {
            done.accept(request.answer());
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
