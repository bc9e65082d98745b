package dev.gramme.protocol.dataplane;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;

/**
 * Decides when a data plane needs its next tick, the timer event that drives its timeouts and background work. Not
 * thread-safe.
 *
 * <p>Requests have deadlines, and the plane sleeps until the earliest, but for half a second at most. So a request that
 * is answered in time causes no tick. Background work polls instead: the plane is <em>awake</em>, and is ticked every
 * {@link DataPlane#TICK_MILLIS} ms, while a task is busy, while the throttle holds work back, and for a moment after
 * each step of such work.
 *
 * <p>A tick is due a whole number of these intervals after the last one, so that nearby deadlines share it.
 */
final class NextTick {

    /**
     * How long ticks stay frequent after a step of background work. Work that is still due afterwards, such as another
     * attempt to deliver hints, can wait for the slow tick.
     */
    static final long AWAKE_NANOS = 100_000_000L;

    /** A plane that has had more events than this since its last tick is <em>loaded</em>. */
    static final int EVENTS_PER_TICK = 32;

    /**
     * The longest time between the ticks of a loaded plane, so that the work which requests leave behind keeps up with
     * them. Each tick takes the loop to another thread and back, so they are no more frequent unless a task is busy.
     */
    static final long LOADED_INTERVAL_NANOS = 20_000_000L;

    /** A loaded plane asks its tasks whether they are busy only once in so many events. */
    private static final int EVENTS_PER_CHECK = 8;

    /**
     * The time between ticks while the plane is not awake. {@link StaleRequestGuard} takes a gap of a second between
     * two events for a pause of the whole process, such as a long garbage collection, and then refuses writes for a
     * while. Ticking twice as often keeps an idle plane from looking paused, even if a tick is somewhat late.
     */
    static final long IDLE_INTERVAL_NANOS = StaleRequestGuard.PAUSE_NANOS / 2;

    private static final long BUSY_INTERVAL_NANOS = DataPlane.TICK_MILLIS * 1_000_000L;

    /** False until the first event has ended. The times below mean nothing before that. */
    private boolean started;
    /** Whether a budget has refused background work during or after the last tick. */
    private boolean isWorkHeldBack;

    private boolean isAwake;
    private int eventsSinceTick;
    private long tickedNanos;
    private long awakeUntilNanos;
    private long dueNanos;

    /**
     * Wraps the budgets that throttle background work, so that a refusal schedules an early tick. The throttle admits
     * refused work round-robin, but skips work that has not asked again within 50 ms. With slow ticks, this plane would
     * keep missing its turn.
     */
    BackgroundBudgets watching(BackgroundBudgets backgroundBudgets) {
        return work -> watched(backgroundBudgets.of(work));
    }

    private BackgroundBudget watched(BackgroundBudget backgroundBudget) {
        return new BackgroundBudget() {

            @Override
            public boolean isOpen(long nowNanos) {
                boolean isOpen = backgroundBudget.isOpen(nowNanos);
                isWorkHeldBack |= !isOpen;
                return isOpen;
            }

            @Override
            public int sliceBytes(int mostBytes) {
                return backgroundBudget.sliceBytes(mostBytes);
            }

            @Override
            public void used(long bytes, long nowNanos) {
                backgroundBudget.used(bytes, nowNanos);
            }

            @Override
            public void used(long payloadBytes, long surchargeBytes, long nowNanos) {
                backgroundBudget.used(payloadBytes, surchargeBytes, nowNanos);
            }

            @Override
            public BackgroundBudget forRecovery() {
                return watched(backgroundBudget.forRecovery());
            }
        };
    }

    /** The time of the next tick, as of the last event; at once before the first. */
    long dueNanos(long nowNanos) {
        return started ? dueNanos : nowNanos;
    }

    /** Runs the tasks of a tick. */
    void tick(Tasks tasks, EventContext context) {
        isWorkHeldBack = false;
        if (tasks.tick(context)) {
            awakeUntilNanos = context.nanos() + AWAKE_NANOS;
        }
    }

    /** Schedules the next tick. Must be called at the end of each event. */
    void eventEnded(DataEvent event, Tasks tasks, long nowNanos) {
        if (!started || mayStartBackgroundWork(event)) {
            awakeUntilNanos = nowNanos + AWAKE_NANOS;
        }
        boolean isAfresh = !started || event instanceof DataEvent.Tick;
        started = true;
        if (isAfresh) {
            tickedNanos = nowNanos;
            eventsSinceTick = 0;
        }
        boolean isLoaded = ++eventsSinceTick > EVENTS_PER_TICK;
        if (isWorkHeldBack || nowNanos < awakeUntilNanos) {
            isAwake = true;
        } else if (!isLoaded || eventsSinceTick % EVENTS_PER_CHECK == 0) {
            isAwake = tasks.isAnyBusy();
        }
        long latestNanos = tickedNanos + (isLoaded ? LOADED_INTERVAL_NANOS : IDLE_INTERVAL_NANOS);
        long wantedNanos = isAwake ? nowNanos : Math.min(latestNanos, tasks.dueNanos());
        // An overdue tick stays overdue, or a steady stream of events would postpone it forever.
        if (isAfresh || Math.max(wantedNanos, dueNanos) > nowNanos) {
            long intervals = Math.ceilDiv(Math.max(wantedNanos, nowNanos + 1) - tickedNanos, BUSY_INTERVAL_NANOS);
            dueNanos = tickedNanos + intervals * BUSY_INTERVAL_NANOS;
        }
    }

    /** False for the steps of requests, and for ticks, in which the tasks themselves report whether they worked. */
    private static boolean mayStartBackgroundWork(DataEvent event) {
        if (event instanceof DataEvent.Received received) {
            return !isOfCoordinator(received.message());
        }
        if (event instanceof DataEvent.ClientRequest) {
            // A restore comes from a client, but is carried on by a polling task.
            return event instanceof DataEvent.Restore;
        }
        if (event instanceof DataEvent.ReadEnded ended) {
            return ended.read().work() != null;
        }
        if (event instanceof DataEvent.Loaded loaded) {
            // Only a load for a get is known to be the step of a request.
            return loaded.get() == null;
        }
        return !(event instanceof DataEvent.Persisted
                || event instanceof DataEvent.Tick
                || event instanceof DataEvent.PutTogether);
    }

    private static boolean isOfCoordinator(Message message) {
        if (message instanceof Message.KeyRequest request) {
            return RequestIds.originOf(request.id()) == RequestOrigin.COORDINATOR;
        }
        if (message instanceof Message.KeyReply reply) {
            return RequestIds.originOf(reply.id()) == RequestOrigin.COORDINATOR;
        }
        return message instanceof ListRequest || message instanceof Message.CoordinatePage;
    }
}
