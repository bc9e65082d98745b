package dev.gramme.runtime.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs the writes to one destination in order, on a thread of its own. Adding a write never blocks. */
final class OutputQueue {
    static final int MAX_BYTES = 1 << 20;

    /** Further room for writes that others must not crowd out. */
    private static final int RESERVED_BYTES = 1 << 20;

    /** An estimate for the objects around a write's text. */
    private static final int OVERHEAD_BYTES = 256;

    private record Write(Runnable action, int bytes, long queuedNanos) {}

    private final LongSupplier nanoTime;

    /** The first one is in progress. */
    private final ArrayDeque<Write> writes = new ArrayDeque<>();

    private long queuedBytes;
    private boolean hasMissedDrain;

    private OutputQueue(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    static OutputQueue start(LongSupplier nanoTime) {
        OutputQueue queue = new OutputQueue(nanoTime);
        Thread.ofPlatform().name("gramme-output").daemon().start(queue::run);
        return queue;
    }

    /** Returns false if the queue is full. The action must not throw. */
    synchronized boolean offer(Runnable action, int bytes, boolean mayUseReserve) {
        if (queuedBytes >= MAX_BYTES + (mayUseReserve ? RESERVED_BYTES : 0)) {
            return false;
        }
        writes.addLast(new Write(action, bytes + OVERHEAD_BYTES, nanoTime.getAsLong()));
        queuedBytes += writes.getLast().bytes;
        notifyAll();
        return true;
    }

    /** The age of the oldest unfinished write; 0 if there is none. */
    synchronized long delayNanos() {
        return writes.isEmpty() ? 0 : nanoTime.getAsLong() - writes.getFirst().queuedNanos;
    }

    /** Waits for all writes, and returns whether they are done. It does not wait twice for the same stalled write. */
    synchronized boolean drain(Duration limit) {
        long endNanos = System.nanoTime() + limit.toNanos();
        try {
            while (!writes.isEmpty() && !hasMissedDrain) {
                long leftNanos = endNanos - System.nanoTime();
                hasMissedDrain = leftNanos <= 0;
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return writes.isEmpty();
    }

    private void run() {
        try {
            while (true) {
                try {
                    awaitFirst().action.run();
                } catch (OutOfMemoryError lineIsLost) {
                    // A native node survives this, and its next lines may say why it happened.
                }
                removeFirst();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized Write awaitFirst() throws InterruptedException {
        while (writes.isEmpty()) {
            wait();
        }
        return writes.getFirst();
    }

    private synchronized void removeFirst() {
        queuedBytes -= writes.removeFirst().bytes;
        hasMissedDrain = false;
        notifyAll();
    }
}
