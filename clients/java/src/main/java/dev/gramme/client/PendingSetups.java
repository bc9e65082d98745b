package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The setups of buckets that {@link Gramme#declare} has put off. Thread-safe. */
final class PendingSetups {
    private final List<Task<Void>> pending = new CopyOnWriteArrayList<>();

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void add(Task<Void> setup) {
        pending.add(setup);
    }

    /** Runs those that a task depends on, so that it never writes to a bucket of the wrong kind. */
    CompletableFuture<Call> runBefore(Task<?> task, Call call) {
        CompletableFuture<Call> ready = completedFuture(call);
        for (Task<Void> setup : pending) {
            if (setup.bucket().equals(task.bucket()) || task.name().equals("commit")) {
                ready = ready.thenCompose(setup.work()).thenApply(done -> {
                    pending.remove(setup);
                    return call;
                });
            }
        }
        return ready;
    }
}
