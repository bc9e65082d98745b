package dev.gramme.tools;

import java.io.IOException;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/**
 * The thread pools of the long-running commands, such as {@code backup} and {@code import}. Several threads run the
 * same task, typically a loop over a shared queue, while the calling thread waits and updates the progress line.
 */
public final class Workers {
    private static final long SHOW_EVERY_MILLIS = 250;

    /** Enough to hide the latency of an object store. */
    private static final int FILES_AT_ONCE = 8;

    /** Work on one file. */
    public interface FileTask<T> {
        void run(T file) throws IOException;
    }

    private Workers() {}

    /**
     * Runs a task for each file, several at a time, until one fails.
     *
     * @param what follows the count in the progress line
     */
    public static <T> void forEach(Collection<T> files, String what, FileTask<T> task)
            throws IOException, InterruptedException {
        ProgressLine line = new ProgressLine();
        try {
            forEach(files, task, done -> line.show(done + " of " + files.size() + " " + what));
        } finally {
            line.clear();
        }
    }

    /** @param show receives the number of finished tasks, a few times a second */
    public static <T> void forEach(Collection<T> files, FileTask<T> task, LongConsumer show)
            throws IOException, InterruptedException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(files);
        Queue<IOException> failures = new ConcurrentLinkedQueue<>();
        LongAdder done = new LongAdder();
        Runnable work = () -> {
            for (T file = waiting.poll(); file != null && failures.isEmpty(); file = waiting.poll()) {
                try {
                    task.run(file);
                    done.increment();
                } catch (IOException e) {
                    failures.add(e);
                } catch (RuntimeException | Error e) {
                    failures.add(new IOException(e.toString(), e));
                }
            }
        };
        run(FILES_AT_ONCE, Thread.ofVirtual(), work, () -> show.accept(done.sum()));
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
    }

    /** Returns when all threads have ended. */
    public static void run(int count, Thread.Builder threads, Runnable task, Runnable show)
            throws InterruptedException {
        try (ExecutorService workers = Executors.newThreadPerTaskExecutor(threads.factory())) {
            for (int i = 0; i < count; i++) {
                workers.execute(task);
            }
            workers.shutdown();
            while (!workers.awaitTermination(SHOW_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
                show.run();
            }
        }
    }
}
