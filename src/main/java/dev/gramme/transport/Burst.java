package dev.gramme.transport;

import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Handler;
import io.vertx.core.impl.ContextInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread finish one stage for all requests and messages that are ready, before it starts the next stage for
 * any. Started by the first, that stage would pay for a wake-up, a frame and a system call for each one, and would
 * find none of its code in the CPU's caches.
 *
 * <p>On an event loop, a burst ends when the ready connections are read, and the tasks that wait now have run. Other
 * threads have a burst only within {@link #run}. A wake-up is never dropped, and never waits for a timer.
 */
public final class Burst {
    private static final Logger LOG = Logger.getLogger(Burst.class);

    private static final FastThreadLocal<Burst> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected Burst initialValue() {
            return new Burst();
        }
    };

    private final Queue<Runnable> wakeUps = new ArrayDeque<>();
    private final Handler<Void> end = ignored -> end();
    private boolean isOpen;

    private Burst() {}

    /** Runs the work, which must not block, and then the wake-ups that it has asked for. */
    public static void run(Runnable work) {
        Burst burst = OF_THREAD.get();
        boolean isOutermost = !burst.isOpen;
        burst.isOpen = true;
        try {
            work.run();
        } finally {
            if (isOutermost) {
                burst.end();
            }
        }
    }

    /**
     * Runs a wake-up at the end of this thread's burst, or at once if there is none.
     *
     * @param wakeUp runs once, however often this object is passed during the burst. It must not block. Reuse
     *     the object, because each call searches those that wait
     */
    public static void atEnd(Runnable wakeUp) {
        Burst burst = OF_THREAD.get();
        if (!burst.isOpen && eventLoopContext() instanceof ContextInternal context) {
            context.unwrap().runOnContext(burst.end);
            burst.isOpen = true;
        }
        if (!burst.isOpen) {
            wakeUp.run();
        } else if (!burst.wakeUps.contains(wakeUp)) {
            burst.wakeUps.add(wakeUp);
        }
    }

    /** Returns the current Vert.x context if this thread is its event loop; otherwise null. */
    public static @Nullable ContextInternal eventLoopContext() {
        ContextInternal context = ContextInternal.current();
        return context != null
                        && context.isEventLoopContext()
                        && context.nettyEventLoop().inEventLoop()
                ? context
                : null;
    }

    /** The wake-ups that these ask for belong to the next burst, so that no chain of them holds the thread. */
    private void end() {
        isOpen = false;
        for (int left = wakeUps.size(); left > 0 && !wakeUps.isEmpty(); left--) {
            try {
                wakeUps.remove().run();
            } catch (RuntimeException e) {
                LOG.error("a wake-up has failed", e);
            }
        }
    }
}
