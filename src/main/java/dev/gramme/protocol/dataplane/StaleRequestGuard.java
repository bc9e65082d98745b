package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;

/**
 * Refuses puts for a moment after this process was paused (by SIGSTOP or a garbage collector).
 *
 * <p>Requests that waited in queues and sockets during the pause are old. Their senders have written the values through
 * other nodes since, and may have deleted them again. If this node wrote such a value now, the deleted value would
 * return. A refusal is truthful: nothing was written.
 *
 * <p>The guard trusts no other node's clock. It does not notice a put that the network delayed as long, nor a suspended
 * machine, whose monotonic clock stands still. The time of day would tell, but it also jumps when the clock is
 * corrected, which must not make the node refuse puts.
 *
 * <p>Each data plane has its own guard. Even an idle plane gets a tick twice a second, so the guard takes any long gap
 * between two events for a pause.
 */
public final class StaleRequestGuard {
    /**
     * The shortest pause that counts. Longer than the time between two ticks, and shorter than a node waits for a
     * coordinator before it asks another.
     */
    public static final long PAUSE_NANOS = 1_000_000_000;
    /** How long puts are refused after a pause. Longer than it takes to read what waited in the sockets. */
    static final long RECOVERY_NANOS = 500_000_000;

    /**
     * A strong key remembers its recent writes, so that it applies a retried one only once. After a
     * {@linkplain RetryWindow#longPauseMillis long pause}, a write that waited in a socket, where it has no date yet,
     * may have been retried through another node and forgotten. A busy node can need more than {@link #RECOVERY_NANOS}
     * to accept and read its clients' connections, so it refuses such writes for this long.
     */
    private static final long LONG_RECOVERY_NANOS = 3_000_000_000L;

    /** The writes that are refused, in ascending order of strictness, on which {@link #alsoRefuse} relies. */
    public enum Refused {
        NOTHING,
        STRONG_WRITES,
        ALL_WRITES
    }

    private Refused refused = Refused.NOTHING;
    private boolean started;
    private long lastNanos;
    /** Until then all writes are refused. */
    private long recoveredNanos;
    /** Until then writes of strong keys are refused. */
    private long strongRecoveredNanos;

    /** Must be called with the time of each event. */
    void beginEvent(long nowNanos, RetryWindow window) {
        if (!started) {
            started = true;
            recoveredNanos = nowNanos;
            strongRecoveredNanos = nowNanos;
        } else if (nowNanos - lastNanos >= PAUSE_NANOS) {
            recoveredNanos = nowNanos + RECOVERY_NANOS;
            if (nowNanos - lastNanos >= window.longPauseMillis() * EventContext.NANOS_PER_MILLI) {
                strongRecoveredNanos = nowNanos + LONG_RECOVERY_NANOS;
            }
        }
        lastNanos = nowNanos;
        if (nowNanos - recoveredNanos < 0) {
            refused = Refused.ALL_WRITES;
        } else {
            refused = nowNanos - strongRecoveredNanos < 0 ? Refused.STRONG_WRITES : Refused.NOTHING;
        }
    }

    /** The writes that the current event must refuse. */
    public Refused refused() {
        return refused;
    }

    /**
     * Refuses more in the current event only. This is for an event that was parked until its keys were read from the
     * disk: it is still too old if it arrived just after a pause, even though the guard has recovered since.
     */
    public void alsoRefuse(Refused more) {
        if (more.compareTo(refused) > 0) {
            refused = more;
        }
    }

    boolean refuses(KeyCommand command) {
        // The guard has no catalogue, so it knows a strong write by its preconditions.
        boolean isStrong = command instanceof PutCommand put && put.mode() instanceof Preconditions;
        return refused == Refused.ALL_WRITES || (isStrong && refused == Refused.STRONG_WRITES);
    }

    /** Returns whether to handle the event. Clients' writes get a refusal instead for a moment after a pause. */
    boolean admits(DataEvent event, Effects out) {
        switch (event) {
            case DataEvent.Put put when refuses(put.command()) -> out.putDone(put.request(), refuse(out));
            case DataEvent.Renew renew when refused == Refused.ALL_WRITES -> out.putDone(renew.request(), refuse(out));
            default -> {
                return true;
            }
        }
        return false;
    }

    /** The answer to a put that comes too soon after a pause. */
    PutOutcome.Failed refuse(Effects out) {
        out.count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
        return new PutOutcome.Failed(
                Failure.OVERLOADED, "this node was paused, so the requests that waited are too old: try again");
    }
}
