package dev.gramme.runtime.loops;

/**
 * A client's request that waits in the queue of a {@link SerialLoop}. If its timeout has passed when its turn comes, it
 * is refused instead of run: the client has given up, and a late write could overwrite what it has written since.
 * {@link #mayWait} tells the loop whether the task may block on the disk, which a refusal never does.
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
