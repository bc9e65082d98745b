package dev.gramme.runtime.loops;

import dev.gramme.transport.Burst;
import io.vertx.core.Context;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs the tasks of one plane one after the other, so that the plane needs no locks. It also runs a <em>tick</em>,
 * which lets the plane handle its timeouts, whenever one is due.
 *
 * <p>The loop has no fixed thread. At any time at most one thread <em>owns</em> it and runs its tasks: either a Vert.x
 * event loop, which must never block, or the loop's worker thread. An event loop that has added tasks claims an idle
 * loop at the end of its {@link Burst}, and runs them in one turn, together with those of other threads (Hendler et al.
 * 2010, "Flat Combining"). So a request whose data is in memory changes no threads. The worker runs the ticks and the
 * tasks that may wait for the disk.
 */
public final class SerialLoop implements AutoCloseable {
    /** A loop that spends longer than this on its current task counts as stuck, and the liveness check fails. */
    public static final long STUCK_NANOS = 30_000_000_000L;

    /** After this time an event loop leaves the other tasks to the worker, because its connections wait. */
    static final long MAX_TURN_NANOS = 4_000_000;

    /** The work of a loop that is due at some time. It runs in turn with the tasks. */
    interface Ticks {
        /**
         * When the next tick is due. The loop asks again after each turn, because a task may make the tick due sooner.
         */
        long dueNanos(long nowNanos);

        void tick();
    }

    interface Task {
        void run();

        /** Whether the task may wait for the disk. The loop asks just before the task is to run. */
        default boolean mayWait() {
            return true;
        }
    }

    /**
     * Does nothing, but counts as a task that may wait. So it passes the loop to the worker, which ticks if that is
     * due.
     */
    private static final Task TICK = () -> {};

    private final Queue<Task> queue = new ConcurrentLinkedQueue<>();
    /** How many tasks wait or run. */
    private final AtomicInteger pending = new AtomicInteger();

    /** The thread that sets this owns the loop, until it clears it or another thread takes over. */
    private final AtomicBoolean isOwned = new AtomicBoolean();

    private final Runnable claim = () -> stopOnFailure(this::claim);

    /** The size of the {@linkplain #offer offered} tasks that wait. */
    private final AtomicLong queuedBytes = new AtomicLong();

    private final int maxQueued;
    private final Ticks ticks;
    private final Consumer<Throwable> onFailure;
    private final Executor eventLoop;
    private final Thread worker;
    private final EarlyAlarm earlyAlarm;
    /** Opens when no task runs any more after {@link #close} or a failure. */
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Set to hand the loop to the worker, which clears it as it begins to run the tasks. */
    private volatile boolean workerOwnsLoop;

    private volatile boolean closed;
    /** When the last task ended. Ticks keep it fresh on an idle loop. */
    private volatile long progressNanos = System.nanoTime();
    /** When the next tick is due. */
    private volatile long dueNanos = progressNanos;
    /** When the worker wakes up by itself. */
    private volatile long alarmNanos = progressNanos;

    /**
     * @param maxQueued the number of tasks at which there is no {@linkplain #hasRoom room} for more
     * @param eventLoop runs tasks that need no disk and come from other threads
     * @param onFailure receives the exception of a task; the loop then ends, because the data that it guards may be
     *     half changed
     */
    SerialLoop(String name, int maxQueued, Ticks ticks, Executor eventLoop, Consumer<Throwable> onFailure) {
        this.maxQueued = maxQueued;
        this.eventLoop = eventLoop;
        this.ticks = ticks;
        this.onFailure = onFailure;
        this.worker = new Thread(this::work, name);
        this.earlyAlarm = new EarlyAlarm(() -> LockSupport.unpark(worker));
        // The worker owns the loop from the beginning, so that nothing runs before start().
        queue.add(TICK);
        pending.set(1);
        isOwned.set(true);
        workerOwnsLoop = true;
    }

    void start() {
        worker.start();
    }

    /**
     * Whether the loop takes a task that may be refused, such as a client's request or a message from another node. It
     * does not if its queue is full, or if it is closed.
     */
    boolean hasRoom() {
        return !closed && pending.get() < maxQueued;
    }

    /**
     * Takes a task that holds on to some bytes, unless there is no {@linkplain #hasRoom room} or such tasks wait with
     * {@code maxBytes} already.
     */
    void offer(Runnable task, int bytes, int maxBytes) {
        if (hasRoom() && queuedBytes.get() < maxBytes) {
            queuedBytes.addAndGet(bytes);
            execute(() -> {
                queuedBytes.addAndGet(-bytes);
                task.run();
            });
        }
    }

    /**
     * Takes a task, even if there is no {@linkplain #hasRoom room}. Tasks that must not be lost answer something that
     * the loop asked for, so the work in flight limits their number.
     */
    void execute(Task task) {
        pending.incrementAndGet();
        queue.add(task);
        Burst.atEnd(claim);
    }

    private void claim() {
        if (queue.isEmpty() || !isOwned.compareAndSet(false, true)) {
            return; // The thread that owns the loop looks at the queue again before it leaves.
        }
        if (Context.isOnEventLoopThread()) {
            runTurn();
        } else if (!(queue.peek() instanceof Task first) || first.mayWait()) {
            passToWorker();
        } else {
            eventLoop.execute(() -> stopOnFailure(this::runTurn));
        }
    }

    boolean isStuck() {
        return System.nanoTime() - progressNanos > STUCK_NANOS && !closed;
    }

    /** How many tasks wait or run. */
    int queued() {
        return pending.get();
    }

    /** Runs tasks on an event loop. */
    private void runTurn() {
        long endNanos = System.nanoTime() + MAX_TURN_NANOS;
        while (!endIfClosed()) {
            Task task = queue.peek();
            if (task == null) {
                if (release()) {
                    return;
                }
            } else if (task.mayWait() || progressNanos - endNanos > 0) {
                passToWorker();
                return;
            } else {
                runNext();
            }
        }
    }

    private void passToWorker() {
        workerOwnsLoop = true;
        LockSupport.unpark(worker);
        endIfClosed(); // The worker may have ended just before.
    }

    private void work() {
        stopOnFailure(() -> {
            // Whether a TICK waits in the queue, so that no second one is added. The constructor queued the first.
            boolean isTickQueued = true;
            while (!closed) {
                if (workerOwnsLoop) {
                    workerOwnsLoop = false;
                    runAll();
                    isTickQueued = false;
                } else if (!isTickQueued && System.nanoTime() - dueNanos >= 0) {
                    isTickQueued = true;
                    execute(TICK);
                } else {
                    sleep(isTickQueued);
                }
            }
            if (workerOwnsLoop) {
                ended.countDown();
            }
        });
    }

    /** Sleeps until the next tick is due, or until the worker gets the loop. */
    private void sleep(boolean isTickQueued) {
        long due = dueNanos;
        long now = System.nanoTime();
        alarmNanos = isTickQueued ? now + STUCK_NANOS : due;
        // Checked after the alarm is set: either this sees a new due time, or release() sees the alarm.
        if (!workerOwnsLoop && !closed && dueNanos == due) {
            LockSupport.parkNanos(this, alarmNanos - now);
        }
        alarmNanos = now;
    }

    /** Runs tasks on the worker until none is left. */
    private void runAll() {
        while (!endIfClosed()) {
            long now = System.nanoTime();
            if (now - ticks.dueNanos(now) >= 0) {
                ticks.tick();
            }
            if (!queue.isEmpty()) {
                runNext();
            }
            if (queue.isEmpty() && release()) {
                return;
            }
        }
    }

    private void runNext() {
        queue.remove().run();
        progressNanos = System.nanoTime();
        pending.decrementAndGet();
    }

    /**
     * Gives the loop up when its queue was found empty.
     *
     * @return false if a task has come meanwhile, and this thread still owns the loop
     */
    private boolean release() {
        // First, because only the loop's owner may ask the plane.
        dueNanos = ticks.dueNanos(progressNanos);
        if (dueNanos - alarmNanos < 0) {
            earlyAlarm.set(dueNanos);
        } else {
            earlyAlarm.cancel();
        }
        isOwned.set(false);
        return endIfClosed() || queue.isEmpty() || !isOwned.compareAndSet(false, true);
    }

    private void stopOnFailure(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            stop(e);
        }
    }

    private void stop(Throwable failure) {
        closed = true;
        ended.countDown();
        onFailure.accept(failure);
    }

    /** Ends the loop if it was closed. Only its owner calls this, and runs no task then. */
    private boolean endIfClosed() {
        if (closed) {
            ended.countDown();
        }
        return closed;
    }

    /** Stops the loop after the current task, and waits for that. Tasks that still wait do not run. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(worker);
        if (!isOwned.getAndSet(true) || worker.getState() == Thread.State.NEW) {
            return; // Nobody runs the loop, and nobody will.
        }
        try {
            ended.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
