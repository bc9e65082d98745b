package dev.gramme.runtime.loops;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads and permits of one lane of the {@link DiskReaders}. Thread-safe.
 *
 * <p>Waking a thread costs more than a read that the operating system serves from its cache. So while nearly all reads
 * are that fast, one thread takes several in a row. Otherwise each read gets its own, and so do those that a timer
 * finds queued behind a slow one.
 */
final class ReaderPool {
    static final int FAST_READS_PER_THREAD = 16;

    /** A read that takes this long has probably waited for the disk. */
    private static final long SLOW_NANOS = 100_000;

    private static final double MAX_SLOW_SHARE = 0.1;
    /** The weight of one read in {@link #slowShare}. */
    private static final double WEIGHT = 1.0 / 64;

    private final Executor threads;
    private final Executor timer;
    private final LongSupplier nanos;

    private final Queue<Runnable> queue = new ArrayDeque<>();
    /** When each read in progress began. */
    private final Map<Thread, Long> beganNanos = new HashMap<>();

    private int permits;
    /** The threads that were called, and have not looked at the queue yet. */
    private int waking;

    private long endedReads;
    private long endedNanos;
    private double slowShare = 1;
    private boolean isTimerSet;
    private boolean isClosed;

    /**
     * @param threads runs each task at once, on an idle or a new thread
     * @param timer runs a task after a short delay
     */
    ReaderPool(int permits, Executor threads, Executor timer, LongSupplier nanos) {
        this.permits = permits;
        this.threads = threads;
        this.timer = timer;
        this.nanos = nanos;
    }

    /** Queues a read, which must not throw. {@link #dispatch} must follow. */
    synchronized void add(Runnable read) {
        queue.add(read);
    }

    /** Returns the permit of a read, and whether {@link #dispatch} must follow. */
    synchronized boolean release() {
        permits++;
        return !queue.isEmpty();
    }

    /** Calls the threads that the queued reads need. */
    void dispatch() {
        dispatch(/* isHeldUp= */ false);
    }

    private void dispatch(boolean isHeldUp) {
        int called;
        boolean needsTimer;
        synchronized (this) {
            int ready = ready();
            int wanted = isHeldUp || slowShare > MAX_SLOW_SHARE
                    ? ready
                    : Math.ceilDiv(ready, FAST_READS_PER_THREAD) - beganNanos.size();
            called = Math.max(0, wanted - waking);
            waking += called;
            needsTimer = ready > waking && !isTimerSet;
            isTimerSet |= needsTimer;
        }
        if (needsTimer) {
            timer.execute(this::timerFired);
        }
        for (int i = 0; i < called; i++) {
            threads.execute(this::work);
        }
    }

    private int ready() {
        return isClosed ? 0 : Math.min(queue.size(), permits);
    }

    private void timerFired() {
        synchronized (this) {
            isTimerSet = false;
        }
        dispatch(oldestReadNanos() >= FAST_READS_PER_THREAD * SLOW_NANOS);
    }

    private void work() {
        for (Runnable read = next(); read != null; read = next()) {
            read.run();
        }
    }

    /** Ends this thread's last read, if it had one, and begins the next. */
    private synchronized @Nullable Runnable next() {
        long nowNanos = nanos.getAsLong();
        Long began = beganNanos.remove(Thread.currentThread());
        if (began == null) {
            waking--;
        } else {
            endedReads++;
            endedNanos += nowNanos - began;
            slowShare += WEIGHT * ((nowNanos - began >= SLOW_NANOS ? 1 : 0) - slowShare);
        }
        if (ready() == 0) {
            return null;
        }
        permits--;
        beganNanos.put(Thread.currentThread(), nowNanos);
        return queue.remove();
    }

    /** The age of the oldest read in progress; 0 if there is none. */
    synchronized long oldestReadNanos() {
        long nowNanos = nanos.getAsLong();
        return beganNanos.values().stream()
                .mapToLong(began -> nowNanos - began)
                .max()
                .orElse(0);
    }

    synchronized long endedReads() {
        return endedReads;
    }

    /** The time that all ended reads have taken together. */
    synchronized long endedNanos() {
        return endedNanos;
    }

    /** Begins no further read. */
    synchronized void close() {
        isClosed = true;
    }
}
