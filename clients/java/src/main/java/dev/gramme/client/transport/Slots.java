package dev.gramme.client.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A fair semaphore for callers that must not block. Thread-safe. */
public final class Slots {
    private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private final EventLoop loop;
    private int free;

    public Slots(EventLoop loop, int count) {
        this.loop = loop;
        free = count;
    }

    /** Completes with whether the caller got a slot in time. The caller gives up by completing it with false. */
    public synchronized CompletableFuture<Boolean> acquire(long maxWaitNanos) {
        if (free > 0) {
            free--;
            return completedFuture(true);
        }
        while (!waiting.isEmpty() && waiting.element().isDone()) {
            waiting.remove();
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(turn);
        return loop.completeOnTimeout(turn, false, maxWaitNanos);
    }

    public void release() {
        CompletableFuture<Boolean> next;
        do {
            next = nextOrFree();
        } while (next != null && !next.complete(true));
    }

    private synchronized @Nullable CompletableFuture<Boolean> nextOrFree() {
        if (waiting.isEmpty()) {
            free++;
        }
        return waiting.poll();
    }
}
