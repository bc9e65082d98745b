package dev.gramme.http.rest;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * An asynchronous semaphore: runs a fixed number of tasks at a time, and queues the others without blocking a thread.
 * It bounds the memory of reads whose size is unknown in advance, such as the pages of a backup. Thread-safe.
 */
public final class ConcurrencyLimit {
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int freeSlots;

    public ConcurrencyLimit(int atOnce) {
        this.freeSlots = atOnce;
    }

    /** A task that has begun keeps its slot until it ends, even if the caller cancels. A waiting one is dropped. */
    public <T> Uni<T> run(Supplier<Uni<T>> work) {
        return run(work, false);
    }

    /** As {@link #run(Supplier)}, but at the head of the queue, for a task that already holds a value in memory. */
    public <T> Uni<T> runFirst(Supplier<Uni<T>> work) {
        return run(work, true);
    }

    private <T> Uni<T> run(Supplier<Uni<T>> work, boolean isFirst) {
        return Uni.createFrom().emitter(caller -> {
            AtomicBoolean isCancelled = new AtomicBoolean();
            caller.onTermination(() -> isCancelled.set(true));
            Runnable begin = () -> {
                if (isCancelled.get()) {
                    releaseSlot();
                } else {
                    Uni.createFrom()
                            .<T>deferred(work::get)
                            .onTermination()
                            .invoke(this::releaseSlot)
                            .subscribe()
                            .with(caller::complete, caller::fail);
                }
            };
            Context context = Vertx.currentContext();
            if (enterOrWait(isFirst, context == null ? begin : () -> context.runOnContext(ignored -> begin.run()))) {
                begin.run();
            }
        });
    }

    private synchronized boolean enterOrWait(boolean isFirst, Runnable later) {
        if (freeSlots == 0) {
            if (isFirst) {
                waiting.addFirst(later);
            } else {
                waiting.addLast(later);
            }
            return false;
        }
        freeSlots--;
        return true;
    }

    private void releaseSlot() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            freeSlots += next == null ? 1 : 0;
        }
        if (next != null) {
            next.run();
        }
    }
}
