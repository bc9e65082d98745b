package dev.gramme.runtime.loops;

import io.vertx.core.Future;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Runs tasks in a pool that starts threads on demand, or on a thread of its own if the pool can't. A node that has
 * reached its limit of threads can thus still report that.
 */
public final class ReserveThread implements Executor, AutoCloseable {
    /** Further tasks are dropped. Their callers time out. */
    private static final int MAX_WAITING = 64;

    private final Function<Runnable, Future<?>> pool;
    private final ThreadPoolExecutor reserve;

    public ReserveThread(String name, Function<Runnable, Future<?>> pool) {
        this.pool = pool;
        reserve = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                Thread.ofPlatform().name(name).daemon().factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        reserve.prestartCoreThread();
    }

    @Override
    public void execute(Runnable task) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        Runnable once = () -> {
            if (hasBegun.compareAndSet(false, true)) {
                task.run();
            }
        };
        pool.apply(once).onFailure(failure -> reserve.execute(once));
    }

    @Override
    public void close() {
        reserve.shutdownNow();
    }
}
