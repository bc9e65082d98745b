package dev.gramme.runtime.vitals;

import java.util.concurrent.Executor;

/** Measures how long a queue keeps its tasks waiting, with one empty task at a time. */
final class QueueProbe {
    private final Executor queue;
    private volatile boolean isWaiting;
    private long sentNanos;

    QueueProbe(Executor queue) {
        this.queue = queue;
    }

    void send() {
        if (!isWaiting) {
            isWaiting = true;
            sentNanos = System.nanoTime();
            queue.execute(() -> isWaiting = false);
        }
    }

    long ageNanos() {
        return isWaiting ? System.nanoTime() - sentNanos : 0;
    }
}
