package dev.gramme.runtime.loops;

import dev.gramme.transport.Burst;
import io.vertx.core.Context;
import io.vertx.core.impl.ContextInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one HTTP request on its Vert.x context, in order. All steps that wait share one task of the event
 * loop. So a batch hands its operations to the data loops in one task, and takes all outcomes that are ready in
 * another. Thread-safe.
 */
final class RequestTasks implements Executor {
    private final ContextInternal context;

    /** Null unless a task is queued at the event loop. */
    private @Nullable List<Runnable> waiting;

    private RequestTasks(ContextInternal context) {
        this.context = context;
    }

    /** Returns an executor that queues its tasks for the context, or runs them at once if there is none. */
    static Executor of(@Nullable Context context) {
        if (context == null) {
            return Runnable::run;
        }
        if (!(context instanceof ContextInternal ofRequest) || !ofRequest.isDuplicate()) {
            return task -> context.runOnContext(ignored -> task.run());
        }
        RequestTasks tasks = ofRequest.getLocal(RequestTasks.class);
        if (tasks == null) {
            tasks = new RequestTasks(ofRequest);
            ofRequest.putLocal(RequestTasks.class, tasks);
        }
        return tasks;
    }

    @Override
    public void execute(Runnable step) {
        List<Runnable> steps;
        synchronized (this) {
            if (waiting != null) {
                waiting.add(step);
                return;
            }
            steps = new ArrayList<>();
            steps.add(step);
            waiting = steps;
        }
        Burst.atEnd(() -> context.runOnContext(ignored -> Burst.run(() -> run(steps))));
    }

    /** Steps that arrive meanwhile get a new task, so that other requests have their turn. */
    private void run(List<Runnable> steps) {
        synchronized (this) {
            waiting = null;
        }
        for (int i = 0; i < steps.size(); i++) {
            try {
                // A step may hold a large value, whose reservation ends with it.
                steps.set(i, () -> {}).run();
            } catch (RuntimeException | Error e) {
                context.reportException(e);
            }
        }
    }
}
