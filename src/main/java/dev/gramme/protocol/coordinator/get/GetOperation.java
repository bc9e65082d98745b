package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One get at the node that the client asked, which coordinates it (DeCandia et al. 2007, 4.5 and 5).
 *
 * <ol>
 *   <li>Ask the R replicas that are likeliest to answer first; this node itself if it is one.
 *   <li>Ask one more if they are slow (Dean and Barroso 2013, "The Tail at Scale": hedged requests), or in place of one
 *       that is suspected or whose answer does not count. Suspects are asked last, and their answers count.
 *   <li>Answer the client with the merged states as soon as R replicas have answered. If some of them are
 *       fallbacks, {@linkplain OwnersFirst wait for the owners} first.
 *   <li>Wait a little for the other replicas that were asked, then send the merged state to the stale ones (read
 *       repair).
 * </ol>
 *
 * <p>The answer of an incomplete replica does not count. If R others can't be reached, a sloppy get takes it all the
 * same, rather than none. A strict get never does. No get reports a key as absent while that is
 * {@linkplain ReadAttempts#isAbsenceInDoubt in doubt}.
 *
 * <p>This class makes the decisions. {@link ReplicaReader} sends the requests, {@link ReadAttempts} keeps the answers,
 * {@link GetSchedule} has the timers, and {@link ReadRepair} does the last step.
 *
 * <p>Tombstones may be purged while the get runs. Each answer therefore carries a fence. An answer from before a known
 * purge is discarded, and the result and the repair carry the lowest fence of the answers that were used.
 */
public final class GetOperation extends Operation {
    /** How long an answered get waits for the other replicas it has asked, to repair them. */
    static final Knob LINGER_MILLIS = new Knob("wait for read repair", 1_000, 1);

    /** How often a get checks whether an overloaded owner can be asked. */
    private static final int OVERLOAD_POLL_MILLIS = 20;

    private enum Phase {
        /** The client waits for its answer. */
        READING,
        /** The client has its answer. The get lingers for the replicas that are still silent, to repair them. */
        ANSWERED,
        ENDED
    }

    private final GetRequest request;

    /** Charges the merged state to the request's memory. It is also the request's requester, around the real client. */
    private final ReservedRead memory;

    private final CoordinatorContext context;
    private final ReplicaReader replicas;
    private final ReadAttempts attempts;
    private final OwnersFirst owners;
    private final GetSchedule schedule;

    /** The client's deadline; after the answer, the end of the wait for replicas to repair. */
    private long deadlineNanos;

    private Phase phase = Phase.READING;

    private GetOperation(
            long id,
            GetRequest request,
            boolean precedesWrite,
            ReservedRead memory,
            List<NodeId> candidates,
            EventContext event,
            CoordinatorContext context) {
        super(id, request.partition(), event.cluster().purgeFences().fence(request.partition()));
        this.request = request;
        this.memory = memory;
        this.context = context;

        this.deadlineNanos = request.deadlineNanos();
        PurgeFence purgedFence = event.cluster().purgeFences().purgedFence(partition);
        this.attempts = new ReadAttempts(partition, request.needed(), purgedFence, context.latency());
        // A write follows within the same timeout. Waiting for a silent owner to the end would leave it no time.
        long missDeadlineNanos = precedesWrite ? event.nanos() + (deadlineNanos - event.nanos()) / 2 : deadlineNanos;
        this.owners = new OwnersFirst(event.cluster().view().ring().owners(partition), attempts, missDeadlineNanos);
        this.replicas = new ReplicaReader(id, request, candidates, attempts, context);
        this.schedule = new GetSchedule(
                event.nanos(),
                request.deadlineNanos(),
                context.limits().replicaTimeoutMillis(),
                request.quorum() == Quorum.LOCAL ? 0 : event.cluster().sites().roundTripMillis());
    }

    /**
     * Begins a get, refuses it, or hands it to the proposer if the bucket is strong. In each case {@code client} gets
     * exactly one answer, possibly before this method returns.
     */
    public static void start(
            GetRequest.Requester client, GetCommand command, EventContext event, CoordinatorContext context) {
        ConflictPolicy policy = event.cluster().policy(command.key());
        ReservedRead requester = new ReservedRead(client, command.memory(), policy);
        boolean isStrong = policy == ConflictPolicy.STRONG;
        // Taking 0 bytes only asks whether the reservation is full.
        if (!command.memory().take(0) || (isStrong && !requester.reserveOwn(command.key(), event, context))) {
            requester.answer(GetOutcome.NO_MEMORY, event);
            return;
        }
        if (isStrong) {
            context.proposer().get(requester, command, event, context);
            return;
        }
        GetRequest request = GetRequest.of(requester, command, event);
        GetOutcome.Failed refusal =
                Admission.refusal(request.needed(), request.quorum(), request.partition(), event, context);
        if (refusal != null) {
            requester.answer(refusal, event);
            return;
        }
        List<NodeId> candidates = ReplicaReader.candidatesFor(request, event, context);
        if (candidates.size() < request.needed()) {
            requester.answer(
                    Admission.tooFewReplicas(request.needed(), request.quorum(), candidates.size(), event), event);
            return;
        }
        event.out().count(MetricEvent.GET_COORDINATED);
        context.hedging().earn();
        GetOperation get = new GetOperation(
                event.nextId(request.key().bucket()),
                request,
                command.precedesWrite(),
                requester,
                candidates,
                event,
                context);
        context.operations().add(get);
        get.askUntilEnough(event);
        get.replicas.reportSkipped();
        get.answerIfDecided(event);
        context.operations().stepped(get);
    }

    @Override
    public @Nullable Key onlyKey() {
        return request.requester().getsOthersNext() ? null : request.key();
    }

    /** Asks as many replicas as it takes to have R answers, and sets the time for one more. */
    private void askUntilEnough(EventContext event) {
        while (replicas.isAnyLeft() && attempts.isAnotherNeeded(event.cluster().view())) {
            replicas.askNext(event);
        }
        armHedge(event);
    }

    /** Sets when to ask one more replica. A fallback is asked only when the owners have had time to answer. */
    private void armHedge(EventContext event) {
        if (replicas.isAnyLeft() && !attempts.tracker().isEnough()) {
            long nearNanos = context.hedging()
                    .hedgeDelayNanos(RequestKind.READ, context.limits().hedgeCapMillis());
            boolean isFallback = replicas.isNextFallback(event);
            schedule.armHedge(
                    event.nanos(),
                    attempts.hedgeDelayNanos(nearNanos, event.cluster().sites()),
                    isFallback);
        } else {
            schedule.disarmHedge();
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply message, EventContext event) {
        if (message instanceof Message.ReplicaGetReply reply
                && attempts.stopWaitingFor(from) instanceof ReadAttempt attempt) {
            noteReply(attempt, reply.purgedFence(), event);
            replicas.take(reply, attempt, event);
            replaceUnlessComplete(attempt, event);
        } else if (message instanceof Message.ReplicaDigest reply
                && attempts.awaitingDigestOf(from) instanceof ReadAttempt attempt) {
            noteReply(attempt, reply.purgedFence(), event);
            replicas.take(reply, attempt, event);
            answerIfDecided(event);
        }
    }

    private void noteReply(ReadAttempt attempt, PurgeFence purgedFence, EventContext event) {
        // The replica may have purged tombstones since others answered. Their states could hold deleted values and no
        // longer count, so further replicas must be asked.
        if (attempts.purged(purgedFence, event) && phase == Phase.READING) {
            askUntilEnough(event);
        }
        if (phase == Phase.READING) {
            context.hedging().answered(RequestKind.READ, attempt.node, attempt.askedNanos, event);
        }
    }

    /** A large answer is still arriving, so hedges and repeated requests wait. */
    @Override
    public void progressed(NodeId node, EventContext event) {
        schedule.postpone(event.nanos());
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        ReadAttempt attempt = attempts.stopWaitingFor(to);
        if (attempt != null) {
            attempts.refused(attempt);
            replaceUnlessComplete(attempt, event);
        }
    }

    private void replaceUnlessComplete(ReadAttempt attempt, EventContext event) {
        if (attempt.state != ReadAttempt.State.COMPLETE && phase == Phase.READING) {
            askUntilEnough(event);
        }
        answerIfDecided(event);
    }

    @Override
    public void viewChanged(EventContext event) {
        ClusterView view = event.cluster().view();
        for (ReadAttempt attempt : attempts.all()) {
            if (!view.mayAnswer(attempt.node) && attempts.stopWaitingFor(attempt.node) != null) {
                attempts.refused(attempt);
            }
        }
        if (phase == Phase.READING) {
            replicas.updateCandidates(event);
            askUntilEnough(event);
        }
        answerIfDecided(event);
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() >= deadlineNanos) {
            // The get may have R answers, and only have waited for an owner. That is no timeout.
            if (phase == Phase.READING) {
                answerIfDecided(event);
            }
            if (phase == Phase.READING) {
                answerFailed(Failure.TIMEOUT, " replicas answered before the deadline", event);
            }
            if (phase == Phase.ANSWERED) {
                finish(event);
            }
            return;
        }
        if (schedule.isReviewDue(event.nanos())) {
            schedule.reviewAt(NEVER);
            answerIfDecided(event);
        }
        if (schedule.isRepeatDue(event.nanos())) {
            repeat(event);
        }
        if (schedule.isHedgeDue(event.nanos())) {
            // The wait for the silent replicas goes into their latency, so that later gets prefer others.
            if (!replicas.isAnyLeft()) {
                attempts.measureSilent(event.nanos());
            } else if (mayAskAnother(event)) {
                event.out().count(MetricEvent.GET_HEDGED);
                attempts.measureSilent(event.nanos());
                replicas.askNext(event);
            }
            armHedge(event);
            answerIfDecided(event);
        }
    }

    /**
     * Whether to ask the next candidate while another is silent. An owner may be asked early, as a hedge. Once the get
     * has timed out at a replica, no candidate needs the budget, so that slow owners can't use up its time one by one.
     */
    private boolean mayAskAnother(EventContext event) {
        ReadAttempt silent = attempts.lastSilent();
        if (silent == null) {
            return true;
        }
        if (replicas.isNextStalled(event)) {
            // The next candidate is this node, whose disk has stalled, so reading would block the loop. Once the disk
            // counts as hung, the read fails at once instead, and the get can go on to the fallbacks.
            return context.ownDisk().isHung() && schedule.isFallbackTime(event.nanos());
        }
        if (replicas.isNextOwner(event)) {
            if (mayHedge(silent, event)) {
                return true;
            }
            if (!schedule.hasTimedOut(event.nanos())) {
                return false;
            }
        }
        // All candidates may seem just as slow because a link has lost their requests, and works again. Don't fail
        // without having asked them.
        return replicas.findsFallback(silent, event) || schedule.isHalfOver(event.nanos());
    }

    /** A hedge draws on the budget. A get that is already late needs none, unless all gets are that slow. */
    private boolean mayHedge(ReadAttempt silent, EventContext event) {
        long underLoadMillis = Math.min(
                context.hedging().usual(RequestKind.READ).underLoadMillis(event.nanos()),
                context.limits().replicaTimeoutMillis());
        boolean isUnusual = event.nanos() - silent.askedNanos >= underLoadMillis * EventContext.NANOS_PER_MILLI;
        return (schedule.isLate(event.nanos()) && isUnusual)
                || context.hedging().mayHedge(silent.node, silent.askedNanos, event.nanos());
    }

    /** Asks the silent replicas again: a message may be lost, and there may be no other replica. */
    private void repeat(EventContext event) {
        for (ReadAttempt attempt : attempts.all()) {
            if (attempt.isSilent() && schedule.isRepeatDue(attempt.askedNanos, event.nanos())) {
                event.out().count(MetricEvent.GET_ASKED_AGAIN);
                replicas.askForState(attempt, event);
            }
        }
        schedule.repeated(event.nanos());
    }

    /** Answers the client if the get is decided, and finishes once it is answered and no replica is silent. */
    private void answerIfDecided(EventContext event) {
        // If a digest has not become an answer that counts, another replica may be needed. That may be this node, whose
        // state arrives at once and may match further digests, so repeat.
        while (replicas.resolveDigests(event) && phase == Phase.READING) {
            askUntilEnough(event);
        }
        if (phase == Phase.READING && !request.strict()) {
            List<NodeId> unasked = owners.unasked(event.cluster().view());
            for (int i = 0; i < unasked.size(); i++) {
                replicas.askIfPossible(unasked.get(i), event);
            }
        }
        Ring ring = event.cluster().view().ring();
        // Nothing was found, but an owner's replica is damaged or unreadable. "Not found" could hide a lost value, so
        // ask all other owners, and fail unless one of them has the key or is intact.
        if (phase == Phase.READING && attempts.isAbsenceInDoubt(ring)) {
            replicas.askRemainingOwners(event);
        }
        GetTracker tracker = attempts.tracker();
        if (phase == Phase.READING) {
            if (!memory.reserve(tracker.merged())) {
                abandon(event);
            } else if (attempts.isAbsenceInDoubt(ring)) {
                if (tracker.waiting() == 0) {
                    answerFailed(whyAbsenceIsInDoubt(), event);
                }
            } else if (tracker.isEnough() || isEnoughWithIncomplete(event)) {
                answerOrAwaitOwners(event);
            } else if (tracker.decision() == GetTracker.Decision.UNAVAILABLE) {
                answerFailed(
                        Failure.UNAVAILABLE, " replicas answered" + Admission.whyNoMore(tracker.incomplete()), event);
            }
        }
        if (phase == Phase.ANSWERED && tracker.waiting() == 0) {
            finish(event);
        }
    }

    /**
     * Whether a sloppy get settles for the answers of incomplete replicas. It does so only if no replica is left to
     * ask, and the silent ones have had their time.
     */
    private boolean isEnoughWithIncomplete(EventContext event) {
        GetTracker tracker = attempts.tracker();
        return !request.strict()
                && !replicas.isAnyLeft()
                && tracker.isEnoughWithIncomplete()
                && (tracker.waiting() == 0 || schedule.isFallbackTime(event.nanos()));
    }

    private void answerOrAwaitOwners(EventContext event) {
        ClusterView view = event.cluster().view();
        long untilNanos = Math.min(deadlineNanos, owners.awaitedUntilNanos(view, schedule.ownersNanos()));
        if (request.strict() || event.nanos() >= untilNanos) {
            answerRead(event);
            return;
        }
        schedule.disarmHedge();
        // An owner is still unasked if it had no room for another message. No event reports new room, so poll.
        boolean areAllAsked = owners.unasked(view).isEmpty();
        schedule.reviewAt(areAllAsked ? untilNanos : Math.min(untilNanos, event.nanosIn(OVERLOAD_POLL_MILLIS)));
    }

    private void answerRead(EventContext event) {
        phase = Phase.ANSWERED;
        schedule.stop();
        deadlineNanos = Math.min(deadlineNanos, event.nanosIn(event.knob(LINGER_MILLIS)));
        VersionSet merged = attempts.result();
        long wallMillis = event.now().wallMillis();
        // Apply the bucket's conflict policy, which may reduce the siblings to one value.
        VersionSet resolved = DocumentState.resolve(merged, event.cluster().policy(request.key()), wallMillis);
        if (resolved.unexpired(wallMillis).values().size() > 1) {
            event.out().count(MetricEvent.GET_SIBLINGS_RETURNED);
        }
        int replies = attempts.tracker().replies() + attempts.tracker().incomplete();
        GetOutcome.Read read = new GetOutcome.Read(
                resolved,
                wallMillis,
                attempts.fastest(),
                replies,
                merged,
                attempts.oldestFence(),
                owners.isConfirmed());
        request.requester().answer(read, event);
    }

    private GetOutcome.Failed whyAbsenceIsInDoubt() {
        return attempts.isAnyDamaged()
                ? new GetOutcome.Failed(Failure.DATA_LOST, Admission.lost(partition, "the key may have existed"))
                : new GetOutcome.Failed(
                        Failure.UNAVAILABLE,
                        "no owner that can be reached can read its file of partition " + partition);
    }

    private void answerFailed(Failure failure, String why, EventContext event) {
        String detail = (attempts.tracker().replies() + attempts.heldDigests()) + " of " + request.needed() + why;
        answerFailed(new GetOutcome.Failed(failure, detail), event);
    }

    private void answerFailed(GetOutcome.Failed failed, EventContext event) {
        phase = Phase.ANSWERED;
        schedule.stop();
        event.out()
                .count(
                        failed.failure() == Failure.TIMEOUT
                                ? MetricEvent.REQUEST_TIMED_OUT
                                : MetricEvent.GET_QUORUM_FAILED);
        request.requester().answer(failed, event);
    }

    /** Ends at once and repairs nothing, so that the states are no longer held. */
    private void abandon(EventContext event) {
        phase = Phase.ENDED;
        schedule.stop();
        request.requester().answer(GetOutcome.NO_MEMORY, event);
    }

    /** Ends the get, and repairs the stale replicas if at least two have answered. */
    private void finish(EventContext event) {
        phase = Phase.ENDED;
        GetTracker tracker = attempts.tracker();
        if (tracker.replies() + tracker.incomplete() > 1) {
            VersionSet settled = tracker.merged().applyPolicy(event.cluster().policy(request.key()));
            PurgeFence oldest = attempts.oldestFence();
            ReadRepair.repair(attempts, partition, request.key(), settled, oldest, event, context);
        }
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        Stream<NodeId> silent =
                attempts.all().stream().filter(ReadAttempt::isSilent).map(attempt -> attempt.node);
        observer.waits(request.key(), Wait.forSilent(silent, context.self()));
    }

    @Override
    public long wakeNanos() {
        return Math.min(schedule.dueNanos(), deadlineNanos);
    }

    @Override
    public boolean isAnswered() {
        return phase != Phase.READING;
    }

    @Override
    public boolean isFinished() {
        return phase == Phase.ENDED;
    }

    @Override
    public void release() {
        attempts.release();
    }
}
