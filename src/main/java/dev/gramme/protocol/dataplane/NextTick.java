package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.BackgroundBudgets;
import dev.gramme.protocol.message.Message;
import java.util.function.BooleanSupplier;

/**
 * Decides when a data plane needs its next tick, the timer event that drives its timeouts and background work. Without
 * this, an idle node would spend its time on ticks. Not thread-safe.
 *
 * <p>The plane is <em>awake</em>, and is ticked every {@link DataPlane#TICK_MILLIS} ms, while requests, transfers or
 * exchanges are in progress, while the throttle holds background work back, and for a moment after each event other
 * than a tick without effects. Otherwise it is ticked twice a second.
 */
final class NextTick {
    /**
     * How long ticks stay frequent after an event. Work that is still due afterwards, such as another attempt to
     * deliver hints, can wait for the slow tick.
     */
    static final long AWAKE_NANOS = 100_000_000L;
    /**
     * The same after a request, so that a client that sends one a second finds the loop's code and data in the CPU's
     * caches.
     */
    static final long AWAKE_AFTER_REQUEST_NANOS = 1_000_000_000L;
    /**
     * The time between ticks while the plane is not awake. {@link StaleRequestGuard} takes a gap of a second between
     * two events for a pause of the whole process, such as a long garbage collection, and then refuses writes for a
     * while. Ticking twice as often keeps an idle plane from looking paused, even if a tick is somewhat late.
     */
    static final long IDLE_INTERVAL_NANOS = StaleRequestGuard.PAUSE_NANOS / 2;

    private static final long BUSY_INTERVAL_NANOS = DataPlane.TICK_MILLIS * 1_000_000L;

    /** False until the first event has ended. The two times below mean nothing before that. */
    private boolean started;
    /** Whether a budget has refused background work during the current event. */
    private boolean isWorkHeldBack;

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
        };
    }

    /** The time of the next tick, as of the last event; at once before the first. */
    long dueNanos(long nowNanos) {
        return started ? dueNanos : nowNanos;
    }

    /**
     * Schedules the next tick. Must be called at the end of each event.
     *
     * @param isIdle describes this event alone: it had no effects, so it sent, wrote and counted nothing
     * @param isBusy describes the plane: something is still in progress that needs frequent ticks. Both are true if,
     *     for example, a tick finds that a request is still waiting for its replies
     */
    void eventEnded(DataEvent event, boolean isIdle, BooleanSupplier isBusy, long nowNanos) {
        boolean isTick = event instanceof DataEvent.Tick;
        // Every event keeps the plane awake, except a tick that did nothing: if that did too, the plane would never
        // rest. The very first event always does, to initialize awakeUntilNanos.
        if (!isTick || !isIdle || !started) {
            stayAwake(isRequest(event) ? AWAKE_AFTER_REQUEST_NANOS : AWAKE_NANOS, nowNanos);
        }
        boolean isAwake = isWorkHeldBack || nowNanos - awakeUntilNanos < 0 || isBusy.getAsBoolean();
        long next = nowNanos + (isAwake ? BUSY_INTERVAL_NANOS : IDLE_INTERVAL_NANOS);
        // A tick (or the first event) schedules the next tick afresh. Any other event may only bring it forward, or a
        // steady stream of events would postpone it forever.
        if (isTick || !started || next - dueNanos < 0) {
            dueNanos = next;
        }
        started = true;
        isWorkHeldBack = false;
    }

    /** Keeps the plane awake for at least {@code nanos} from now; never shortens that time. */
    private void stayAwake(long nanos, long nowNanos) {
        if (!started || nowNanos + nanos - awakeUntilNanos > 0) {
            awakeUntilNanos = nowNanos + nanos;
        }
    }

    /**
     * Whether the event is a read or write of a key that this node coordinates, or another node's request about a key.
     * Gets and other nodes' requests in {@link ChangeStream#PAGES}, the hidden bucket of change streams, do not count:
     * a node polls a key there for as long as clients wait for changes, which must not keep an otherwise idle plane
     * awake.
     */
    private static boolean isRequest(DataEvent event) {
        return event instanceof DataEvent.Put
                || event instanceof DataEvent.PutTogether
                || event instanceof DataEvent.Renew
                || (event instanceof DataEvent.Get get
                        && !get.command().key().bucket().equals(ChangeStream.PAGES))
                || (event instanceof DataEvent.Received(var from, Message.KeyRequest request)
                        && !request.key().bucket().equals(ChangeStream.PAGES));
    }
}
