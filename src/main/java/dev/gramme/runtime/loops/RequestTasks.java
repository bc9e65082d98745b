package dev.gramme.runtime.loops;

import dev.gramme.transport.Burst;
import io.vertx.core.Context;
import io.vertx.core.impl.ContextInternal;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one HTTP request on its Vert.x context, in order. All steps that wait share one task of the event
 * loop. So a batch hands its operations to the data loops in one task, and takes all outcomes that are ready in
 * another. Thread-safe.
 */
final class RequestTasks implements Executor {
    private final ContextInternal context;

    /** The step that was added last; null unless a task is queued at the event loop. */
    private final AtomicReference<@Nullable Step> latest = new AtomicReference<>();

    /** A list without a lock, because a native executable allocates a monitor for each object that is locked. */
    private static final class Step {
        private final Runnable work;

        /** While the step waits, the one before it. When the steps are run, the one after it. */
        private @Nullable Step link;

        Step(Runnable work) {
            this.work = work;
        }
    }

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
    public void execute(Runnable work) {
        Step step = new Step(work);
        Step before;
        do {
            before = latest.get();
            step.link = before;
        } while (!latest.compareAndSet(before, step));
        if (before == null) {
            Burst.atEnd(() -> context.runOnContext(ignored -> Burst.run(this::runWaiting)));
        }
    }

    /** Steps that arrive meanwhile get a new task, so that other requests have their turn. */
    private void runWaiting() {
        // A step may hold a large value whose reservation ends with it, so keep no reference to a step that has run.
        for (Step step = takeInOrder(); step != null; step = step.link) {
            try {
                step.work.run();
            } catch (RuntimeException | Error e) {
                context.reportException(e);
            }
        }
    }

    private @Nullable Step takeInOrder() {
        Step first = null;
        Step step = latest.getAndSet(null);
        while (step != null) {
            Step before = step.link;
            step.link = first;
            first = step;
            step = before;
        }
        return first;
    }
}
