package dev.gramme.protocol.node;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.BackgroundBudgets;
import dev.gramme.protocol.message.Message;

/**
 * Decides when a data plane needs its next tick: soon while requests, transfers or exchanges are in progress, while
 * background work waits for its turn, and for a moment after each event; otherwise twice a second. Without this, an
 * idle node would spend its time on ticks. Not thread-safe.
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
     * Half of the shortest pause that {@link StaleRequestGuard} must notice: a tick that is late by the other half is
     * no pause.
     */
    static final long IDLE_INTERVAL_NANOS = StaleRequestGuard.PAUSE_NANOS / 2;

    private static final long BUSY_INTERVAL_NANOS = DataPlane.TICK_MILLIS * 1_000_000L;

    private boolean started;
    private boolean isWorkHeldBack;
    private long awakeUntilNanos;
    private long dueNanos;

    /**
     * Wraps the budgets of background work, so that a refusal schedules an early tick. The work can then ask again
     * before it loses its place among those that wait.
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
     * Must be called at the end of each event.
     *
     * @param isIdle whether the event had no effects
     * @param isBusy whether something is in progress that needs ticks
     */
    void eventEnded(Event event, boolean isIdle, boolean isBusy, long nowNanos) {
        boolean isTick = event instanceof Event.Tick;
        if (!isTick || !isIdle || !started) {
            stayAwake(isRequest(event) ? AWAKE_AFTER_REQUEST_NANOS : AWAKE_NANOS, nowNanos);
        }
        boolean isAwake = isBusy || isWorkHeldBack || nowNanos - awakeUntilNanos < 0;
        long next = nowNanos + (isAwake ? BUSY_INTERVAL_NANOS : IDLE_INTERVAL_NANOS);
        if (isTick || !started || next - dueNanos < 0) {
            dueNanos = next;
        }
        started = true;
        isWorkHeldBack = false;
    }

    private void stayAwake(long nanos, long nowNanos) {
        if (!started || nowNanos + nanos - awakeUntilNanos > 0) {
            awakeUntilNanos = nowNanos + nanos;
        }
    }

    /** A node reads the head of a stream again and again while readers wait, which must not keep it awake. */
    private static boolean isRequest(Event event) {
        return event instanceof Event.Put
                || event instanceof Event.PutTogether
                || event instanceof Event.Renew
                || (event instanceof Event.Get get
                        && !get.command().key().bucket().equals(ChangeStream.PAGES))
                || (event instanceof Event.Received(var from, Message.KeyRequest request)
                        && !request.key().bucket().equals(ChangeStream.PAGES));
    }
}
