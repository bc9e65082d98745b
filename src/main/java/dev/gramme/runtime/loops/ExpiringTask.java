package dev.gramme.runtime.loops;

/**
 * A client's request that waits for a loop. The loop refuses it if the client's time is over, because the client may
 * have written something newer since.
 */
final class ExpiringTask implements SerialLoop.Task {
    private final SerialLoop.Task request;
    private final long endNanos;
    private final Runnable refusal;

    ExpiringTask(SerialLoop.Task request, long endNanos, Runnable refusal) {
        this.request = request;
        this.endNanos = endNanos;
        this.refusal = refusal;
    }

    private boolean isOver() {
        return System.nanoTime() - endNanos > 0;
    }

    @Override
    public boolean mayWait() {
        return !isOver() && request.mayWait();
    }

    @Override
    public void run() {
        if (isOver()) {
            refusal.run();
        } else {
            request.run();
        }
    }
}
