package dev.gramme.transport;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets an event loop handle several requests or messages before it wakes the threads that take the results. Woken at
 * the first result, those would send each one in a frame of its own, with its own signature and system call.
 *
 * <p>A wake-up is never dropped, and never waits for a timer.
 */
public final class Burst {
    private static final ThreadLocal<Burst> OF_THREAD = ThreadLocal.withInitial(Burst::new);

    private final List<Runnable> flushes = new ArrayList<>();
    private final List<Runnable> others = new ArrayList<>();
    private boolean isOpen;

    private Burst() {}

    /** Runs the work, which must not block, and then the wake-ups that it has asked for. */
    public static void run(Runnable work) {
        Burst burst = OF_THREAD.get();
        if (burst.isOpen) {
            work.run();
            return;
        }
        burst.isOpen = true;
        try {
            work.run();
        } finally {
            burst.isOpen = false;
            runAndClear(burst.flushes);
            runAndClear(burst.others);
        }
    }

    private static void runAndClear(List<Runnable> wakeUps) {
        try {
            wakeUps.forEach(Runnable::run);
        } finally {
            wakeUps.clear();
        }
    }

    /**
     * Runs a wake-up at the end of this thread's burst, or at once if there is none.
     *
     * @param wakeUp only queues a task for an event loop
     */
    public static void atEnd(Runnable wakeUp) {
        Burst burst = OF_THREAD.get();
        if (burst.isOpen) {
            burst.others.add(wakeUp);
        } else {
            wakeUp.run();
        }
    }

    /** The same for the flush of a connection, which is needed once for all its messages. */
    public static void onceAtEnd(Runnable flush) {
        Burst burst = OF_THREAD.get();
        if (!burst.isOpen) {
            flush.run();
        } else if (!burst.flushes.contains(flush)) {
            burst.flushes.add(flush);
        }
    }
}
