package dev.gramme.storage.background;

import java.util.concurrent.locks.LockSupport;

/** Waits for a thread that was asked to end. */
public final class ThreadShutdown {
    private ThreadShutdown() {}

    /**
     * Wakes {@code thread} and waits for it. It never interrupts the thread, because that would close the file channel
     * that the thread uses. If the caller is interrupted meanwhile, it stays so.
     */
    public static void await(Thread thread) {
        LockSupport.unpark(thread);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
