package dev.gramme.client.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread that reads all connections of a client and runs its timers. It never blocks on anything else, and runs no
 * code of the application. It exists only while a timer is set, so it needs no shutdown. Thread-safe.
 */
public final class EventLoop {
    private static final long MILLI = 1_000_000;

    /** The longest sleep after a response. No hedge is due sooner, so the next call need not wake the thread. */
    private static final long LINGER_NANOS = 10 * MILLI;

    private static final int BUFFER_BYTES = 64 << 10;

    /** A task that runs on the loop, and never before its time. */
    final class Timer implements Comparable<Timer> {
        private final long dueNanos;
        private final long number;
        private final Runnable task;

        private Timer(long dueNanos, long number, Runnable task) {
            this.dueNanos = dueNanos;
            this.number = number;
            this.task = task;
        }

        void cancel() {
            synchronized (EventLoop.this) {
                timers.remove(this);
            }
        }

        @Override
        public int compareTo(Timer other) {
            return Long.signum(dueNanos == other.dueNanos ? number - other.number : dueNanos - other.dueNanos);
        }
    }

    private final TreeSet<Timer> timers = new TreeSet<>();
    private long timersSet;
    private boolean isAsleep;
    private long wakeNanos;
    private volatile @Nullable Selector selector;
    private volatile @Nullable Thread thread;

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    Timer schedule(long delayNanos, Runnable task) {
        long dueNanos = System.nanoTime() + delayNanos;
        Timer timer;
        boolean wouldOversleep;
        synchronized (this) {
            if (selector == null) {
                start();
            }
            timer = new Timer(dueNanos, timersSet++, task);
            timers.add(timer);
            wouldOversleep = isAsleep && wakeNanos - dueNanos > MILLI;
            isAsleep &= !wouldOversleep;
        }
        if (wouldOversleep) {
            wake();
        }
        return timer;
    }

    /** Like {@link CompletableFuture#completeOnTimeout}, which would wake another thread for nearly every call. */
    public <V> CompletableFuture<V> completeOnTimeout(CompletableFuture<V> future, V value, long delayNanos) {
        if (!future.isDone()) {
            Timer timer = schedule(delayNanos, () -> future.complete(value));
            future.whenComplete((result, failure) -> timer.cancel());
        }
        return future;
    }

    /** Begins to read a channel. Its connection must have a timer set for as long as it is open. */
    SelectionKey register(SocketChannel channel, Connection connection) throws IOException {
        SelectionKey key = channel.register(Objects.requireNonNull(selector), SelectionKey.OP_READ, connection);
        wake();
        return key;
    }

    /** Makes the loop notice that a channel was closed, or waits for other events. */
    void wake() {
        Selector current = selector;
        if (current != null && !isCurrentThread()) {
            current.wakeup();
        }
    }

    private void start() {
        try {
            Selector opened = Selector.open();
            Thread started = new Thread(null, () -> run(opened), "gramme-client-io", 0, false);
            started.setDaemon(true);
            thread = started;
            started.start();
            selector = opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run(Selector own) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        Consumer<SelectionKey> serve = key -> ((Connection) key.attachment()).ready(buffer);
        boolean wasBusy = true;
        while (own.isOpen()) {
            try {
                long millis = planSleep(wasBusy);
                if (millis < 0) {
                    own.close();
                } else {
                    // Responses come before timers, so that a pause of this process causes no hedges.
                    wasBusy = (millis == 0 ? own.selectNow(serve) : own.select(serve, millis)) > 0;
                    runTimers();
                }
                // A selector doesn't let an interrupted thread sleep.
                Thread.interrupted();
            } catch (IOException | RuntimeException | Error e) {
                report(e);
            }
        }
    }

    private static void report(Throwable failure) {
        try {
            System.getLogger("dev.gramme.client.Gramme")
                    .log(System.Logger.Level.WARNING, "The I/O thread of the Gramme client continues after " + failure);
        } catch (OutOfMemoryError stillShort) {
            // Without this thread, no call would ever end.
        }
    }

    /** Returns the milliseconds to sleep, or -1 if the thread is to end. */
    private synchronized long planSleep(boolean wasBusy) {
        if (timers.isEmpty() && !wasBusy) {
            selector = null;
            return -1;
        }
        long nowNanos = System.nanoTime();
        long untilDue = timers.isEmpty() ? LINGER_NANOS : Math.max(0, timers.first().dueNanos - nowNanos);
        long nanos = wasBusy ? Math.min(untilDue, LINGER_NANOS) : untilDue;
        isAsleep = true;
        wakeNanos = nowNanos + nanos;
        return (nanos + MILLI - 1) / MILLI;
    }

    private void runTimers() {
        long nowNanos = System.nanoTime();
        for (Timer due = nextDue(nowNanos); due != null; due = nextDue(nowNanos)) {
            due.task.run();
        }
    }

    private synchronized @Nullable Timer nextDue(long nowNanos) {
        isAsleep = false;
        return timers.isEmpty() || timers.first().dueNanos - nowNanos > 0 ? null : timers.pollFirst();
    }
}
