package dev.gramme.runtime.loops;

import dev.gramme.transport.Burst;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Hands outcomes back to the requests of one event loop, in order, and each on its own Vert.x context. All that are
 * ready at the end of a {@link Burst} share one task and one wake-up of that event loop. Thread-safe.
 */
final class RequestTasks {
    private static final FastThreadLocal<@Nullable RequestTasks> OF_THREAD = new FastThreadLocal<>();

    private final Executor eventLoop;
    private final Runnable schedule = this::schedule;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** The step that was added last; null if none waits. */
    private final AtomicReference<@Nullable Step> latest = new AtomicReference<>();

    private static final class Step {
        private final ContextInternal context;
        private final Runnable work;

        /** While the step waits, the one before it. When the steps are run, the one after it. */
        private @Nullable Step link;

        Step(ContextInternal context, Runnable work) {
            this.context = context;
            this.work = work;
        }
    }

    private RequestTasks(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Returns an executor that queues its tasks for the current context, or runs them at once if there is none. */
    static Executor ofCurrentContext() {
        ContextInternal context = Burst.eventLoopContext();
        if (context == null) {
            Context other = Vertx.currentContext();
            return other == null ? Runnable::run : work -> other.runOnContext(ignored -> work.run());
        }
        RequestTasks known = OF_THREAD.get();
        RequestTasks tasks = known == null ? new RequestTasks(context.nettyEventLoop()) : known;
        if (known == null) {
            OF_THREAD.set(tasks);
        }
        return work -> tasks.add(new Step(context, work));
    }

    private void add(Step step) {
        Step before;
        do {
            before = latest.get();
            step.link = before;
        } while (!latest.compareAndSet(before, step));
        Burst.atEnd(schedule);
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            eventLoop.execute(this::runWaiting);
        }
    }

    /** Steps that arrive meanwhile get a new task, so that the connections have their turn. */
    private void runWaiting() {
        isScheduled.set(false);
        // A step may hold a large value whose reservation ends with it, so keep no reference to a step that has run.
        for (Step step = takeInOrder(); step != null; step = step.link) {
            step.context.dispatch(step.work);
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
