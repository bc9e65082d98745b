package dev.gramme.it.harness.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Runs the clients of a test, and collects their failures. The steps of a {@link Workload} overlap when the cluster is
 * slow (an open loop), whereas a {@linkplain #startClient sequential client} waits for each of its steps.
 */
public final class Workloads implements AutoCloseable {
    /** Further steps are left out. Otherwise their retries would keep slow nodes from ever catching up. */
    private static final int MAX_STEPS_IN_FLIGHT = 24;

    private final Semaphore room = new Semaphore(MAX_STEPS_IN_FLIGHT);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService steps = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Workload> started = new ArrayList<>();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Random seeds;

    public Workloads(long seed) {
        this.seeds = new Random(seed);
    }

    public void start(Workload workload) {
        workload.prepare();
        started.add(workload);
        timer.scheduleWithFixedDelay(
                () -> steps.execute(() -> step(workload)), 0, workload.gap().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void step(Workload workload) {
        if (!room.tryAcquire()) {
            return;
        }
        try {
            check(workload.getClass().getSimpleName(), () -> workload.step(new Random(seeds.nextLong())));
        } finally {
            room.release();
        }
    }

    /**
     * Starts a client that takes numbered steps, one after another, until the load is closed or any step has failed.
     *
     * @param pauseNanos returns the time to wait before the next step
     */
    public void startClient(String name, LongSupplier pauseNanos, IntConsumer step) {
        steps.execute(() -> check(name, () -> {
            for (int number = 0; goesOnAfter(pauseNanos.getAsLong()); number++) {
                step.accept(number);
            }
        }));
    }

    private boolean goesOnAfter(long nanos) {
        try {
            return !closed.await(nanos, TimeUnit.NANOSECONDS) && !hasFailed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void check(String name, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | AssertionError e) {
            wrong.add(name + ": " + e);
        }
    }

    /** Returns whether a step has met an answer that no client should get. */
    public boolean hasFailed() {
        return !wrong.isEmpty();
    }

    /** Returns the failures of the steps so far. */
    public Queue<String> wrong() {
        return wrong;
    }

    /** Lets each workload read what is left. To be called after {@link #close}. */
    public void finish() {
        started.forEach(Workload::settle);
        started.forEach(Workload::finish);
    }

    public List<String> violations() {
        List<String> all = new ArrayList<>(wrong);
        started.forEach(workload -> all.addAll(workload.violations()));
        return all;
    }

    /** Begins no more steps, and waits for those in progress. */
    @Override
    public void close() {
        closed.countDown();
        timer.close();
        steps.close();
    }
}
