package dev.gramme.runtime.loops;

/**
 * A task whose memory counts against a limit while it waits in the queue of a {@link SerialLoop}, such as a large value
 * from another node or the result of a disk read. It gives its share back just before it runs.
 */
final class CountedTask implements SerialLoop.Task {
    private final SerialLoop.Task task;
    private final Runnable release;

    CountedTask(SerialLoop.Task task, Runnable release) {
        this.task = task;
        this.release = release;
    }

    @Override
    public boolean mayWait() {
        return task.mayWait();
    }

    @Override
    public void run() {
        release.run();
        task.run();
    }
}
