package dev.gramme.tools;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs a task periodically on a daemon thread until it is closed. Backups and restores use it to renew their leases:
 * the lock in S3, the nodes' snapshots, and the marker that a backup is being read.
 */
public final class RepeatingTask implements AutoCloseable {
    /** An {@link IOException} from the task is printed as a warning, and the task runs again as scheduled. */
    public interface Task {
        void run() throws IOException;
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().factory());

    @SuppressWarnings("FutureReturnValueIgnored")
    public RepeatingTask(Duration interval, Task task) {
        timer.scheduleWithFixedDelay(() -> run(task), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void run(Task task) {
        try {
            task.run();
        } catch (IOException e) {
            System.err.println("gramme: warning: " + ErrorText.describe(e));
        }
    }

    /** Waits for a run that is in progress. */
    @Override
    public void close() {
        timer.close();
    }
}
