package dev.gramme.client.transport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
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
public final class Steps {
    private static final long WATCH_NANOS = 50_000_000;
    /** How long a step waits behind the others of its group before more threads join in. */
    private static final long HELP_NANOS = 2_000_000;

    private record Queued(Runnable step, long sinceNanos) implements Runnable {
        @Override
        public void run() {
            step.run();
        }
    }

    private final EventLoop loop;
    private final @Nullable Executor ofApplication;
    private final long timeoutNanos;
    private final ThreadPoolExecutor pool;
    private final AtomicBoolean isWatched = new AtomicBoolean();
    /** The steps that the loop's current turn has made ready. Only the loop uses this. */
    private final List<Runnable> gathered = new ArrayList<>();

    public Steps(EventLoop loop, @Nullable Executor ofApplication, Duration timeout) {
        this.loop = loop;
        this.ofApplication = ofApplication;
        this.timeoutNanos = timeout.toNanos();
        this.pool = newPool("gramme-client-", usualThreads(), new LinkedBlockingQueue<>());
    }

    /** Idle threads end, so the pool needs no shutdown. */
    static ThreadPoolExecutor newPool(String name, int threads, BlockingQueue<Runnable> queue) {
        AtomicInteger started = new AtomicInteger();
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, queue, work -> {
                    Thread thread = new Thread(null, work, name + started.incrementAndGet(), 0, false);
                    thread.setDaemon(true);
                    thread.setContextClassLoader(application);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns the executor for a call that begins now. */
    public Executor ofNewCall() {
        Executor preferred = ofApplication;
        long endNanos = System.nanoTime() + timeoutNanos;
        return preferred == null ? this::runInPool : step -> offer(preferred, step, endNanos);
    }

    private void offer(Executor preferred, Runnable step, long endNanos) {
        CompletableFuture<Boolean> isBegun = new CompletableFuture<>();
        // A call with many requests, such as a follower's, may rightly outlast the timeout.
        loop.completeOnTimeout(isBegun, false, Math.max(endNanos - System.nanoTime(), timeoutNanos / 20))
                .thenAccept(inTime -> {
                    if (!inTime) {
                        runInPool(step);
                    }
                });
        if (loop.isCurrentThread()) {
            // An executor may block, or run the step on the calling thread.
            runInPool(() -> handOver(preferred, step, isBegun));
        } else {
            handOver(preferred, step, isBegun);
        }
    }

    private static void handOver(Executor preferred, Runnable step, CompletableFuture<Boolean> isBegun) {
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
        if (!loop.isCurrentThread()) {
            submit(step);
            return;
        }
        if (gathered.isEmpty()) {
            loop.schedule(0, this::submitGathered);
        }
        gathered.add(step);
    }

    /** Waking a thread costs more than most steps do, so the calls of a batch continue on one thread. */
    private void submitGathered() {
        Queue<Runnable> group = new ConcurrentLinkedQueue<>(gathered);
        gathered.clear();
        addThreads(group, 1);
    }

    private void addThreads(Queue<Runnable> group, int threads) {
        int left = group.size();
        EventLoop.Timer help = left > threads ? loop.schedule(HELP_NANOS, () -> addThreads(group, 2 * threads)) : null;
        for (int i = 0; i < Math.min(threads, left); i++) {
            submit(() -> {
                for (Runnable step = group.poll(); step != null; step = group.poll()) {
                    step.run();
                    // As between the pool's own tasks, one callback's interrupt must not reach the next.
                    Thread.interrupted();
                }
                if (help != null) {
                    help.cancel();
                }
            });
        }
    }

    private void submit(Runnable step) {
        pool.execute(new Queued(step, System.nanoTime()));
        watch();
    }

    private void watch() {
        if (!pool.getQueue().isEmpty() && !isWatched.getAndSet(true)) {
            long completed = pool.getCompletedTaskCount();
            loop.schedule(WATCH_NANOS, () -> resize(completed));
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
