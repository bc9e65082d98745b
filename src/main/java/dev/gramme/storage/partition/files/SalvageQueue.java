package dev.gramme.storage.partition.files;

import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.file.StateFile;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the salvages of large files one after the other, in a thread that exists only meanwhile. A salvage is void once
 * its file has been removed. Thread-safe.
 */
final class SalvageQueue {
    private static final System.Logger LOG = System.getLogger(SalvageQueue.class.getName());

    private final KnownFiles known;
    private final String threadName;
    /** By partition, the valid version of its damaged file. */
    private final Map<Integer, StateFile.FileVersion> damaged = new ConcurrentHashMap<>();

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private @Nullable Thread thread;
    private volatile boolean stopping;

    SalvageQueue(KnownFiles known, String threadName) {
        this.known = known;
        this.threadName = threadName;
    }

    /** Whether the partition's file waits for its salvage, or is being salvaged. */
    boolean contains(int partition) {
        return damaged.get(partition) instanceof StateFile.FileVersion version && isCurrent(partition, version);
    }

    @SuppressWarnings("ReferenceEquality") // A later file of the partition may reach an equal version.
    private boolean isCurrent(int partition, StateFile.FileVersion version) {
        return known.fileVersion(partition) == version;
    }

    /**
     * @param version of the file, as {@link KnownFiles} has it
     * @param salvage receives the test of whether it is still wanted
     */
    synchronized void add(int partition, StateFile.FileVersion version, Consumer<BooleanSupplier> salvage) {
        damaged.put(partition, version);
        waiting.add(() -> run(partition, version, salvage));
        if (thread == null && !stopping) {
            thread = Thread.ofPlatform().name(threadName).daemon().start(this::runAll);
        }
    }

    private void runAll() {
        for (Runnable salvage = next(); salvage != null; salvage = next()) {
            salvage.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable salvage = stopping ? null : waiting.poll();
        if (salvage == null) {
            thread = null;
        }
        return salvage;
    }

    @SuppressWarnings("ReferenceEquality") // As in isCurrent().
    private void run(int partition, StateFile.FileVersion version, Consumer<BooleanSupplier> salvage) {
        try {
            if (isCurrent(partition, version)) {
                salvage.accept(() -> !stopping && isCurrent(partition, version));
            }
        } catch (CancellationException unwanted) {
            // The node stops, or the file was removed. If it is still there, the damage is found again after the next
            // start.
        } catch (RuntimeException | Error failure) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The salvage of partition {0} starts over when its damage is found again: {1}",
                    partition,
                    failure.toString());
        } finally {
            // A later file of the partition may have been found damaged meanwhile. Its entry must stay, or that file
            // could be opened during its salvage.
            damaged.computeIfPresent(partition, (same, last) -> last == version ? null : last);
        }
    }

    /** Cancels all salvages, and waits for the thread. */
    void stop() {
        Thread running;
        synchronized (this) {
            stopping = true;
            running = thread;
        }
        if (running != null) {
            ThreadShutdown.await(running);
        }
    }
}
