package dev.gramme.protocol.strong;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.hedge.RetryTimeout;
import dev.gramme.protocol.core.hedge.UsualLatency;

/**
 * The timers of a {@link Round}. They affect only progress, never safety.
 *
 * <ul>
 *   <li><b>Repeat:</b> the owners that have not voted are asked again.
 *   <li><b>Report:</b> the nodes that have forwarded commands are told that the round is slow but advancing, so that
 *       they do not turn to another proposer.
 *   <li><b>Pause:</b> the round begins again after it was outbid or found no majority. The same timer limits how long a
 *       decided round lingers for late votes.
 *   <li><b>Resign:</b> this node's own vote is much slower than the others', so the commands go to another owner.
 * </ul>
 */
final class RoundTimers {
    private static final long NEVER = Operation.NEVER;

    /** Silent owners are asked again after this time, and then after twice as long each time. */
    private static final long FIRST_REPEAT_MILLIS = 100;
    /** Owners learn of a new ring at slightly different times, so a round tries again for about 0.3 s. */
    private static final int MAX_LOST_POLLS = 4;

    private static final long LOST_PAUSE_MILLIS = 25;
    private static final long FIRST_OUTBID_PAUSE_MILLIS = 5;
    private static final long MAX_OUTBID_PAUSE_MILLIS = 160;

    /** The longest wait for the polls of a rival, in replica timeouts. */
    private static final int MAX_RIVAL_TIMEOUTS = 16;

    private final long replicaTimeoutMillis;
    private final VoteLatency voteLatency;
    private final UsualLatency otherVotes;
    private final Backoff repeats;
    private final Backoff rivalLimits;
    private final Backoff lostPauses = new Backoff(LOST_PAUSE_MILLIS, LOST_PAUSE_MILLIS << MAX_LOST_POLLS);
    private final Backoff outbidPauses = new Backoff(FIRST_OUTBID_PAUSE_MILLIS, MAX_OUTBID_PAUSE_MILLIS);

    private int lostPolls;

    /** Lengthens the waits. Otherwise proposers of a large value, or in two sites, would keep outbidding each other. */
    private long slowMillis;

    /** {@link #NEVER} until this node's own vote is durable: no repeat could decide the poll before that. */
    private long repeatNanos = NEVER;

    /** Until then the other owners are not much slower than this node's own vote; {@link #NEVER} before that vote. */
    private long votesDueNanos = NEVER;

    private long reportNanos = NEVER;
    private long resignNanos = NEVER;
    private long openedNanos;

    /** The end of a pause, or of lingering. */
    private long pauseEndNanos = NEVER;

    /** When the pause for a rival would end if votes took no time. */
    private long shortestPauseEndNanos;

    /** When to {@link #reviewPause}; {@link #NEVER} unless the round pauses for a rival. */
    private long reviewNanos = NEVER;

    RoundTimers(long replicaTimeoutMillis, VoteLatency voteLatency, UsualLatency otherVotes) {
        this.replicaTimeoutMillis = replicaTimeoutMillis;
        this.voteLatency = voteLatency;
        this.otherVotes = otherVotes;
        this.repeats = new Backoff(FIRST_REPEAT_MILLIS, replicaTimeoutMillis);
        this.rivalLimits = new Backoff(replicaTimeoutMillis, MAX_RIVAL_TIMEOUTS * replicaTimeoutMillis);
    }

    /** Stops the pause and the repeats. */
    void cancel() {
        pauseUntil(NEVER);
        repeatNanos = NEVER;
    }

    /** Lengthens all further waits by the time that it may take to exchange this state with the other owners. */
    void allowTimeFor(VersionSet state, EventContext event) {
        slowMillis = RetryTimeout.millis(2L * event.cluster().sites().roundTripMillis(), StateCodec.sizeHint(state));
    }

    void pollOpened(EventContext event) {
        cancel();
        votesDueNanos = NEVER;
        resignNanos = NEVER;
        openedNanos = event.nanos();
        scheduleReport(event);
        repeats.reset();
    }

    /** @param latencyNanos how long this node's own vote took to become durable. The others may need as long */
    void ownVoteEnded(long latencyNanos, EventContext event) {
        votesDueNanos = event.nanos() + 2 * latencyNanos;
        repeatNanos = event.nanosIn(nextRepeatMillis(event)) + latencyNanos;
    }

    /** Notes that the other owners are a majority, while this node's own vote is not durable yet. */
    void othersVoted(EventContext event) {
        if (resignNanos == NEVER) {
            long timeoutNanos = UsualLatency.HEDGE_DELAY_FACTOR * (event.nanos() - openedNanos);
            resignNanos = openedNanos + Math.max(Hedging.MIN_HEDGE_DELAY_NANOS, timeoutNanos);
        }
    }

    long openedNanos() {
        return openedNanos;
    }

    boolean isResignDue(EventContext event) {
        return event.nanos() >= resignNanos;
    }

    /** Sets the timer again, for the commands that join the round later. */
    void scheduleResign(EventContext event) {
        resignNanos = event.nanos() + Hedging.MIN_HEDGE_DELAY_NANOS;
    }

    boolean isRepeatDue(EventContext event) {
        return event.nanos() >= repeatNanos;
    }

    void scheduleRepeat(EventContext event) {
        repeatNanos = event.nanosIn(nextRepeatMillis(event));
    }

    /** While all votes are slow, a silent owner most likely has the request, and a repeat would add to its load. */
    private long nextRepeatMillis(EventContext event) {
        long underLoadMillis = Math.min(otherVotes.underLoadMillis(event.nanos()), 2 * replicaTimeoutMillis);
        return slowMillis + Math.max(repeats.nextMillis(), underLoadMillis);
    }

    /** Gives more time to an owner that has reported progress. */
    void postponeRepeat(EventContext event) {
        repeatNanos = Math.max(repeatNanos, timeoutNanos(event));
    }

    boolean isReportDue(EventContext event) {
        return event.nanos() >= reportNanos;
    }

    /** Reports come several times per replica timeout, so that one arrives before the sender gives up. */
    void scheduleReport(EventContext event) {
        reportNanos = event.nanosIn(replicaTimeoutMillis / 4);
    }

    /** Whether the recent speed of this node's disk explains why the poll is still open. */
    boolean isSlowButAdvancing(long nowNanos) {
        return votesDueNanos == NEVER ? voteLatency.isAdvancing(nowNanos) : nowNanos < votesDueNanos;
    }

    /** Lets the round begin again as soon as it is woken. */
    void skipPause(EventContext event) {
        pauseUntil(event.nanosIn(0));
    }

    boolean mayRetryLostPoll() {
        return lostPolls < MAX_LOST_POLLS;
    }

    void pauseAfterLostPoll(EventContext event) {
        lostPolls++;
        pauseUntil(event.nanosIn(lostPauses.nextMillis()));
    }

    /** Pauses for a time that differs among proposers, and grows while they keep getting in each other's way. */
    void pauseForRival(long roundId, EventContext event) {
        shortestPauseEndNanos = event.nanosIn(slowMillis + outbidPauses.nextJitteredMillis(roundId + event.nanos()));
        // Votes may have taken seconds because of a fault that has just ended, and all commands for the key wait for
        // this pause. So it gets that long only if shorter ones have not ended the rivalry.
        pauseEndNanos = shortestPauseEndNanos + rivalLimits.nextMillis() * EventContext.NANOS_PER_MILLI;
        shortenPause(event);
    }

    /** Votes for other keys may have shown that the owners are fast again, so the rival needs less time. */
    void reviewPause(EventContext event) {
        if (event.nanos() >= reviewNanos) {
            shortenPause(event);
        }
    }

    private void shortenPause(EventContext event) {
        pauseEndNanos = Math.min(pauseEndNanos, shortestPauseEndNanos + rivalNanos(event));
        reviewNanos = Math.max(shortestPauseEndNanos, event.nanosIn(replicaTimeoutMillis / 4));
    }

    /**
     * Returns how long a rival needs for two polls, each of which waits for its disk and for another owner. This node's
     * own votes serve as the estimate. But its disk may have stalled while the rival's has not, so the estimate stays
     * between once and twice the latency of the other owners' votes.
     */
    private long rivalNanos(EventContext event) {
        long othersNanos = otherVotes.meanNanos();
        long ownNanos = voteLatency.recentNanos(event.nanos());
        return 2 * (othersNanos == 0 ? ownNanos : Math.clamp(ownNanos, othersNanos, 2 * othersNanos));
    }

    /** Starts or prolongs the wait for votes that come after the decision. */
    void linger(EventContext event) {
        pauseUntil(timeoutNanos(event));
    }

    private void pauseUntil(long nanos) {
        pauseEndNanos = nanos;
        reviewNanos = NEVER;
    }

    boolean isPausing() {
        return pauseEndNanos != NEVER;
    }

    boolean isPauseOver(EventContext event) {
        return event.nanos() >= pauseEndNanos;
    }

    /** Returns when the next timer is due. Repeats and reports count only while a poll is open. */
    long nextNanos(boolean hasOpenPoll) {
        long pauseNanos = Math.min(pauseEndNanos, reviewNanos);
        return hasOpenPoll
                ? Math.min(Math.min(pauseNanos, resignNanos), Math.min(repeatNanos, reportNanos))
                : pauseNanos;
    }

    private long timeoutNanos(EventContext event) {
        return event.nanosIn(slowMillis + replicaTimeoutMillis);
    }
}
