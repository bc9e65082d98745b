package dev.gramme.it.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs the steps of workloads at their rates, each in a thread of its own. */
final class Workloads implements AutoCloseable {
    /** Further steps are left out. Otherwise their retries would keep slow nodes from ever catching up. */
    private static final int MAX_STEPS_IN_FLIGHT = 24;

    private final Semaphore room = new Semaphore(MAX_STEPS_IN_FLIGHT);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService steps = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Workload> started = new ArrayList<>();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final Random seeds;

    Workloads(long seed) {
        this.seeds = new Random(seed);
    }

    void start(Workload workload) {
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
            workload.step(new Random(seeds.nextLong()));
        } catch (RuntimeException | AssertionError e) {
            wrong.add(workload.getClass().getSimpleName() + ": " + e);
        } finally {
            room.release();
        }
    }

    /** Returns whether a step has met an answer that no client should get. */
    boolean hasFailed() {
        return !wrong.isEmpty();
    }

    /** Lets each workload read what is left. To be called after {@link #close}. */
    void finish() {
        started.forEach(Workload::settle);
        started.forEach(Workload::finish);
    }

    List<String> violations() {
        List<String> all = new ArrayList<>(wrong);
        started.forEach(workload -> all.addAll(workload.violations()));
        return all;
    }

    /** Begins no more steps, and waits for those in progress. */
    @Override
    public void close() {
        timer.close();
        steps.close();
    }
}
