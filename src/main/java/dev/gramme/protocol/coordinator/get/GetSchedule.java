package dev.gramme.protocol.coordinator.get;

import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;

/**
 * The timers of a {@link GetOperation}, besides its deadline:
 *
 * <ul>
 *   <li>The <i>hedge</i> timer says when to ask one more replica, because those that were asked are slower than usual.
 *   <li>The <i>repeat</i> timer says when to send the request to the silent replicas again, because a message may have
 *       been lost.
 *   <li>The <i>review</i> timer wakes a get that has R answers, but {@linkplain OwnersFirst waits for owners}.
 * </ul>
 */
final class GetSchedule {
    /**
     * From this time on a fallback may be asked in place of a silent owner. Puts wait as long before they use a
     * fallback. Asked earlier, a fallback has nothing.
     */
    private final long fallbackNanos;

    /** From this time on, the get asks another owner even if the budget for hedges is used up. */
    private final long lateNanos;

    /** From this time on, the get also asks fallbacks that are just as slow as the silent replica. */
    private final long halfOverNanos;

    /** Until this time the get waits for owners, even if it has R answers. */
    private long ownersNanos;

    private long reviewNanos = Operation.NEVER;
    private long hedgeNanos = Operation.NEVER;
    private long repeatGapNanos;
    private long repeatNanos;

    /** @param farMillis the round trip to other data centres, if the get may ask them */
    GetSchedule(long nowNanos, long deadlineNanos, int replicaTimeoutMillis, int farMillis) {
        long nearNanos = replicaTimeoutMillis * EventContext.NANOS_PER_MILLI;
        this.repeatGapNanos = nearNanos + farMillis * EventContext.NANOS_PER_MILLI;
        this.repeatNanos = nowNanos + repeatGapNanos;
        // Both times leave enough of the deadline for the further replica to answer.
        this.lateNanos = nowNanos + Math.min(nearNanos, deadlineNanos - nowNanos) / 4;
        this.fallbackNanos = nowNanos + Math.min(repeatGapNanos, (deadlineNanos - nowNanos) / 2);
        this.halfOverNanos = nowNanos + (deadlineNanos - nowNanos) / 2;
        this.ownersNanos = fallbackNanos;
    }

    long ownersNanos() {
        return ownersNanos;
    }

    void reviewAt(long nanos) {
        reviewNanos = nanos;
    }

    boolean isReviewDue(long nowNanos) {
        return nowNanos >= reviewNanos;
    }

    /**
     * Sets when the next replica is asked.
     *
     * @param hedgeDelayNanos how long those that were asked may take
     * @param isFallback whether the next one is a spare node or a suspect, which is not asked before {@link
     *     #fallbackNanos}
     */
    void armHedge(long nowNanos, long hedgeDelayNanos, boolean isFallback) {
        hedgeNanos = nowNanos + hedgeDelayNanos;
        if (isFallback) {
            hedgeNanos = Math.max(hedgeNanos, fallbackNanos);
        }
    }

    void disarmHedge() {
        hedgeNanos = Operation.NEVER;
    }

    boolean isHedgeDue(long nowNanos) {
        return nowNanos >= hedgeNanos;
    }

    /** Whether the replicas that were asked first have had their time. */
    boolean hasTimedOut(long nowNanos) {
        return nowNanos >= fallbackNanos;
    }

    boolean isHalfOver(long nowNanos) {
        return nowNanos >= halfOverNanos;
    }

    boolean isLate(long nowNanos) {
        return nowNanos >= lateNanos;
    }

    /**
     * Whether the silent replicas have had their time, so that a get may do without them. If not, this also sets the
     * hedge timer to that time, so that the get wakes up then.
     */
    boolean isFallbackTime(long nowNanos) {
        if (!hasTimedOut(nowNanos)) {
            hedgeNanos = fallbackNanos;
            return false;
        }
        return true;
    }

    boolean isRepeatDue(long nowNanos) {
        return nowNanos >= repeatNanos;
    }

    /** Whether a replica that was asked at {@code askedNanos} is asked again now. */
    boolean isRepeatDue(long askedNanos, long nowNanos) {
        return nowNanos - askedNanos >= repeatGapNanos;
    }

    /** The silent replicas were asked again. Each wait is twice as long as the one before, to spare a slow replica. */
    void repeated(long nowNanos) {
        repeatGapNanos *= 2;
        repeatNanos = nowNanos + repeatGapNanos;
    }

    /** A large answer is on its way, so a further request would only fetch it twice. */
    void postpone(long nowNanos) {
        ownersNanos = Math.max(ownersNanos, nowNanos + repeatGapNanos);
        hedgeNanos = Math.max(hedgeNanos, nowNanos + repeatGapNanos);
        repeatNanos = Math.max(repeatNanos, nowNanos + repeatGapNanos);
    }

    /** The get is answered and asks no replica any more. */
    void stop() {
        reviewNanos = Operation.NEVER;
        hedgeNanos = Operation.NEVER;
        repeatNanos = Operation.NEVER;
    }

    long dueNanos() {
        return Math.min(reviewNanos, Math.min(hedgeNanos, repeatNanos));
    }
}
