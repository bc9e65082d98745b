package dev.gramme.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of asynchronous calls, and with them the application's callbacks. Those may block, even on other
 * calls, and must not keep any call from ending. So the client's pool grows while its threads are stuck, and takes over
 * a step that the application's executor has not begun by the call's timeout. Thread-safe.
 */
final class Steps {
    private static final long WATCH_NANOS = 50_000_000;

    private record Queued(Runnable step, long sinceNanos) implements Runnable {
        @Override
        public void run() {
            step.run();
        }
    }

    private final @Nullable Executor ofApplication;
    private final long timeoutNanos;
    private final ThreadPoolExecutor pool;
    private final AtomicBoolean isWatched = new AtomicBoolean();

    Steps(@Nullable Executor ofApplication, Duration timeout) {
        this.ofApplication = ofApplication;
        this.timeoutNanos = timeout.toNanos();
        this.pool = newPool();
    }

    /** Idle threads end, so the pool needs no shutdown. */
    private static ThreadPoolExecutor newPool() {
        AtomicInteger started = new AtomicInteger();
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                usualThreads(), Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    Thread thread = new Thread(null, work, "gramme-client-" + started.incrementAndGet(), 0, false);
                    thread.setDaemon(true);
                    thread.setContextClassLoader(application);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns the executor for a call that begins now. */
    Executor ofNewCall() {
        Executor preferred = ofApplication;
        long endNanos = System.nanoTime() + timeoutNanos;
        return preferred == null ? this::runInPool : step -> offer(preferred, step, endNanos);
    }

    private void offer(Executor preferred, Runnable step, long endNanos) {
        CompletableFuture<Boolean> isBegun = new CompletableFuture<>();
        // A call with many requests, such as a follower's, may rightly outlast the timeout.
        isBegun.completeOnTimeout(
                        false, Math.max(endNanos - System.nanoTime(), timeoutNanos / 20), TimeUnit.NANOSECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        runInPool(step);
                    }
                });
        try {
            preferred.execute(() -> {
                if (isBegun.complete(true)) {
                    step.run();
                }
            });
        } catch (RejectedExecutionException refused) {
            isBegun.complete(false);
        }
    }

    private void runInPool(Runnable step) {
        pool.execute(new Queued(step, System.nanoTime()));
        watch();
    }

    private void watch() {
        if (!pool.getQueue().isEmpty() && !isWatched.getAndSet(true)) {
            long completed = pool.getCompletedTaskCount();
            CompletableFuture.delayedExecutor(WATCH_NANOS, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> resize(completed));
        }
    }

    private void resize(long completedBefore) {
        long waitedNanos = pool.getQueue().peek() instanceof Queued oldest ? System.nanoTime() - oldest.sinceNanos : 0;
        boolean isStuck = waitedNanos > 0 && pool.getCompletedTaskCount() == completedBefore;
        int busy = pool.getActiveCount();
        pool.setCorePoolSize(Math.max(usualThreads(), isStuck || waitedNanos > timeoutNanos / 10 ? 2 * busy : busy));
        isWatched.set(false);
        watch();
    }

    private static int usualThreads() {
        return Math.max(16, 2 * Runtime.getRuntime().availableProcessors());
    }
}
