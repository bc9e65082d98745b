package dev.gramme.cli.kv;

import dev.gramme.tools.rest.RestClient.RequestFailedException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns SIGTERM and Ctrl-C into a request to stop, and gives {@code gramme watch} a few seconds to finish its batch,
 * save the position and release the lease. After those, the process exits anyway.
 */
final class StopSignal implements AutoCloseable {
    private static final int GRACE_SECONDS = 5;

    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook = new Thread(this::stop, "gramme-watch-stop");

    void listen() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void stop() {
        requested.countDown();
        await(finished, TimeUnit.SECONDS.toMillis(GRACE_SECONDS));
    }

    boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** Waits for this long, or until the signal. */
    void await(long millis) {
        await(requested, millis);
    }

    private static void await(CountDownLatch latch, long millis) {
        try {
            boolean unused = latch.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Returns the exception that ends the command after its thread was interrupted. */
    static RequestFailedException interrupted() {
        Thread.currentThread().interrupt();
        return new RequestFailedException("interrupted", true);
    }

    @Override
    public void close() {
        finished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The hook is running, and returns now.
        }
    }
}
