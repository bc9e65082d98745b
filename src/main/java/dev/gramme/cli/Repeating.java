package dev.gramme.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a task at an interval on a thread of its own, until it is closed. */
public final class Repeating implements AutoCloseable {
    /** A task whose failure is made up for by its next run, or noticed elsewhere. */
    public interface Task {
        void run() throws IOException;
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().factory());

    @SuppressWarnings("FutureReturnValueIgnored")
    public Repeating(Duration interval, Task task) {
        timer.scheduleWithFixedDelay(() -> run(task), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void run(Task task) {
        try {
            task.run();
        } catch (IOException e) {
            System.err.println("gramme: warning: " + Main.describe(e));
        }
    }

    /** Waits for a run that is in progress. */
    @Override
    public void close() {
        timer.close();
    }
}
