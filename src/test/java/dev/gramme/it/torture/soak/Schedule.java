package dev.gramme.it.torture.soak;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The clock of a run, and the tasks that wait for it. A task that fails is noted, and the others continue. */
final class Schedule implements AutoCloseable {
    private final long beganNanos = System.nanoTime();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor();
    private final Violations violations;

    interface Task {
        void run() throws Exception;
    }

    Schedule(Violations violations) {
        this.violations = violations;
    }

    /** The time since the run began. */
    double seconds() {
        return (System.nanoTime() - beganNanos) / 1e9;
    }

    /** @throws CancellationException if the run ends first, which ends a task quietly */
    void awaitSecond(double second) throws InterruptedException {
        if (ended.await((long) ((second - seconds()) * 1e9), TimeUnit.NANOSECONDS)) {
            throw new CancellationException();
        }
    }

    void start(Task task) {
        tasks.execute(() -> {
            try {
                task.run();
            } catch (CancellationException | RejectedExecutionException runEnded) {
                // Items keep the state that they have reached.
            } catch (Exception | AssertionError e) {
                violations.add("after %.0f s: %s".formatted(seconds(), e));
            }
        });
    }

    /** Starts new items at a constant rate, however long the earlier ones take. */
    void feed(Churn workload, double rate) {
        start(() -> {
            for (int next = 0; ; next++) {
                int number = next;
                awaitSecond(number / rate);
                start(() -> workload.live(number, this));
            }
        });
    }

    /** Ends the run, and waits for the requests in flight. */
    @Override
    public void close() {
        ended.countDown();
        tasks.close();
    }
}
