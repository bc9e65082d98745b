package dev.gramme.runtime.loops;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.KeyWaits;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why the requests of one data loop are slow, for the slow log: it charges each part of a request's time to a
 * replica, the disk, a lock or the queue. Not thread-safe.
 *
 * <p>The event that answers a request shows what it has waited for last: a replica's reply, or the disk. That costs the
 * plane nothing, but is not enough. If an owner is silent and a fallback answers in its place, the fallback would be
 * blamed. So for requests that take longer, the plane is also asked at intervals what they are waiting for, as a
 * sampling profiler would.
 */
final class WaitObserver {
    private static final long INTERVAL_NANOS = 10_000_000;

    /** Lengthens the interval, so that an overloaded loop spends only about 1% of its time on samples. */
    private static final long INTERVAL_NANOS_PER_REQUEST = 100_000;

    /**
     * On a saturated node every request outlasts the interval, and sampling them all would cost throughput. So the age
     * from which they are sampled grows with their number, up to a limit.
     */
    private static final long AGE_NANOS_PER_CLIENT = 2_000_000;

    private static final long MAX_AGE_NANOS = 50_000_000;

    /** If a tick is later than this, the loop itself was held up: by its queue, the CPU or the garbage collector. */
    private static final long LATE_TICK_NANOS = 10_000_000;

    /** A loop that has begun no event for this long has no backlog of short tasks. */
    private static final long IDLE_NANOS = 2_000_000;

    private final DataPlane plane;
    private final Map<Long, Consumer<?>> clients;
    private long sampledNanos;

    /** Whether clients wait. */
    private boolean isWatching;

    /** The event that the plane handles or has handled last; null while no client waits. */
    private @Nullable DataEvent current;

    /**
     * When the loop could have begun the current event. A request's time up to here is charged to what it waited for,
     * and the rest, up to {@link #nowNanos}, to the queue.
     */
    private long readyNanos;

    /** When the current event began. */
    private long nowNanos;

    /** When the last event other than a tick was queued, if it had to wait behind a backlog. */
    private long backlogNanos;

    /** Whether that event waited longer than {@link #LATE_TICK_NANOS}, and the loop has not been idle since. */
    private boolean hasBacklog;

    /** @param clients the loop's unanswered requests, by number */
    WaitObserver(DataPlane plane, Map<Long, Consumer<?>> clients, long startNanos) {
        this.sampledNanos = startNanos;
        this.plane = plane;
        this.clients = clients;
    }

    /** When the loop's next tick is due. While clients wait and no other event comes, the samples need one. */
    long tickDueNanos(long now) {
        long ofPlane = plane.dueNanos(now);
        return isWatching ? Math.min(ofPlane, nowNanos + INTERVAL_NANOS) : ofPlane;
    }

    /** The last client has its answer. */
    void allAnswered() {
        isWatching = false;
        current = null;
    }

    /** Must be called before the plane handles the event. */
    void eventBegins(DataEvent event, long queuedNanos, long now) {
        if (clients.isEmpty()) {
            return;
        }
        long heldUpNanos = tickDueNanos(now) + LATE_TICK_NANOS;
        isWatching = true;
        boolean wasIdle = now - nowNanos >= IDLE_NANOS;
        nowNanos = now;
        // The earlier of the two: an overdue tick shows that the loop was held up even before the event was queued.
        readyNanos = heldUpNanos - queuedNanos < 0 ? heldUpNanos : queuedNanos;
        current = event;
        if (event instanceof DataEvent.Tick) {
            // Ticks jump the queue, in which the reply that a request seems to wait for may already lie.
            hasBacklog &= !wasIdle;
            if (hasBacklog) {
                readyNanos = backlogNanos;
            }
            sampleIfDue();
            return;
        }
        hasBacklog = now - queuedNanos > LATE_TICK_NANOS;
        backlogNanos = queuedNanos;
        sampleIfDue();
        // A request that was put aside to wait for the disk continues now.
        if (event instanceof DataEvent.Resumed && clientOf(plane.unwrap(event)) instanceof TracedRequest<?> resumed) {
            attribute(resumed, Wait.DISK);
        }
    }

    /** Returns null if the event does not tell. */
    private static @Nullable Wait waitEndedBy(@Nullable DataEvent event) {
        if (event instanceof DataEvent.Received received) {
            return Wait.forReplica(received.from());
        }
        if (event instanceof DataEvent.Undeliverable lost) {
            return Wait.forReplica(lost.to());
        }
        boolean isOfDisk = event instanceof DataEvent.Persisted
                || event instanceof DataEvent.ReadEnded
                || event instanceof DataEvent.Resumed;
        return isOfDisk ? Wait.DISK : null;
    }

    private @Nullable Consumer<?> clientOf(DataEvent event) {
        return switch (event) {
            case DataEvent.Get get -> clients.get(get.request());
            case DataEvent.Put put -> clients.get(put.request());
            case DataEvent.Renew renew -> clients.get(renew.request());
            default -> null;
        };
    }

    private void sampleIfDue() {
        long intervalNanos =
                Math.max(INTERVAL_NANOS, INTERVAL_NANOS_PER_REQUEST * (plane.requestsInFlight() + clients.size()));
        if (nowNanos - sampledNanos < intervalNanos) {
            return;
        }
        sampledNanos = nowNanos;
        long ageNanos = Math.clamp(AGE_NANOS_PER_CLIENT * clients.size(), INTERVAL_NANOS, MAX_AGE_NANOS);
        KeyWaits waits = null;
        for (Consumer<?> client : clients.values()) {
            if (client instanceof TracedRequest<?> request && nowNanos - request.askedNanos() >= ageNanos) {
                waits = waits == null ? plane.waits() : waits;
                if (request.sample(waits, readyNanos)) {
                    request.waited(Wait.QUEUE, nowNanos);
                }
            }
        }
    }

    /** The current event has answered the request. */
    void answered(TracedRequest<?> request, Object outcome) {
        if (outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.LOCKED) {
            attribute(request, Wait.LOCK);
        } else {
            Wait ended = waitEndedBy(current);
            attribute(request, ended == null ? request.lastWait() : ended);
        }
    }

    private void attribute(TracedRequest<?> request, Wait wait) {
        request.waited(wait, readyNanos);
        request.waited(Wait.QUEUE, nowNanos);
    }
}
