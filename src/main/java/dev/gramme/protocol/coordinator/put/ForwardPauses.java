package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a strong {@link ForwardedCommand} pauses until a ring change has ended, and for how long. The first
 * pause sets a limit for all of them.
 */
final class ForwardPauses {
    private static final int FIRST_PAUSE_MILLIS = 5;
    private static final int MAX_PAUSE_MILLIS = 100;

    private final CommandRequest request;
    private final ForwardCandidates candidates;
    private final CoordinatorContext context;

    /** Null until the first pause, which also sets {@link #endNanos}. */
    private @Nullable Backoff backoff;

    private long endNanos;

    ForwardPauses(CommandRequest request, ForwardCandidates candidates, CoordinatorContext context) {
        this.request = request;
        this.candidates = candidates;
        this.context = context;
    }

    /**
     * Whether a strong command that finds no proposer pauses, because a candidate or this node may be about to end a
     * ring change. Members end a change one after the other, and each proposes only for the partitions of its own
     * settled ring. So for a moment the old owners may have stopped, while the new ones have not begun or this node
     * does not ask them yet. The wait leaves half of the remaining time, so that the last attempt is answered before
     * the deadline.
     *
     * @param refusal the client's answer if no candidate takes the command
     */
    boolean awaitsRing(PutOutcome.Failed refusal, EventContext event) {
        ClusterView view = event.cluster().view();
        boolean mayLagHere = request.isStrong()
                && view.topology().mayHaveMoved(request.partition())
                && refusal.failure() == Failure.UNAVAILABLE
                && candidates.silentNodes().noneMatch(view::mayAnswer);
        return (mayLagHere || candidates.isAnyInOtherRing()) && mayPause(event);
    }

    /** Returns the end of the pause that {@link #awaitsRing} has just asked for. */
    long nextRetryNanos(EventContext event) {
        return Math.min(endNanos, event.nanosIn(Objects.requireNonNull(backoff).nextMillis()));
    }

    private boolean mayPause(EventContext event) {
        if (backoff == null) {
            backoff = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            int millis = context.limits().replicaTimeoutMillis()
                    + event.cluster().sites().roundTripMillis();
            endNanos = Math.min(event.nanosIn(millis), event.nanos() + (request.deadlineNanos() - event.nanos()) / 2);
        }
        return event.nanos() < endNanos;
    }
}
