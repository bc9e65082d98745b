package dev.gramme.http;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Runs a few reads of unknown size at a time. The others wait in order, and hold no values meanwhile. Thread-safe. */
public final class ConcurrencyLimit {
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int freeSlots;

    public ConcurrencyLimit(int atOnce) {
        this.freeSlots = atOnce;
    }

    /** Work that has begun keeps its turn until it ends, even if the caller cancels. Waiting work is dropped. */
    public <T> Uni<T> run(Supplier<Uni<T>> work) {
        return run(work, false);
    }

    /** The same for work that holds a value already, and so goes before the others. */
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
