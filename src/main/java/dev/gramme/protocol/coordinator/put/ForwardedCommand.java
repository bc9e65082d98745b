package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.coordinator.ReplyTarget;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.Backlog;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's put at a node that does not coordinate it itself, usually because it does not own the key (DeCandia et al.
 * 2007, 4.5). This operation forwards the put to the best {@linkplain ReplicaSelector#coordinators candidate}, and
 * relays the outcome. If the candidate refuses or stays silent, the put goes to the best one that has not had it yet,
 * by the current view. That may be this node itself. A small put is hedged long before that timeout, under the rules
 * of {@link Offers}.
 *
 * <p>Two coordinators may both write the put. That is safe: their versions bear the same idempotency key and collapse
 * into one. So this node also tries the next candidate when a coordinator answers that the outcome is indeterminate.
 *
 * <p>Requests for strong keys, even reads, are forwarded to their proposer in the same way. The records of one batch
 * are separate puts that must all reach the same coordinator.
 *
 * <p>If two proposers get a write that {@linkplain CommandRequest#returnsResult returns a result}, only the one that
 * has applied it may know that. A success without the result therefore waits for the other proposer's answer.
 */
public final class ForwardedCommand extends Operation {
    public static final PutOutcome.Failed UNREACHABLE =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "no node that can coordinate the put can be reached");

    private enum Phase {
        /** The only silent candidate has an offer, so a hedge follows at {@code hedgeNanos}. */
        OFFERED,
        /** The next candidate is tried at {@code retryNanos}. */
        WAITING,
        /** A candidate may soon be ready, so all are reviewed at {@code retryNanos}: see {@link ForwardPauses}. */
        PAUSED,
        /** Only an answer, a new view or the deadline can lead on. */
        NO_CANDIDATE_LEFT,
        /** This node's proposer has the write and will answer, but a silent candidate may know its result. */
        PROPOSED_HERE,
        /** The outcome is held back while a duplicate may still be taken, or until {@code retryNanos} for a result. */
        DECIDED,
        /** The client has its answer, or an operation at this node has taken over. */
        ENDED
    }

    /** @param winner null for this node */
    private record Decision(PutOutcome outcome, @Nullable ForwardAttempt winner) {}

    private final CommandRequest request;
    private final CoordinatorContext context;
    private final ForwardCandidates candidates;
    private final ForwardPauses pauses;
    private final ForwardFailure failure;
    /** All records of the put's batch; empty if it came alone. */
    private final List<Key> batch;

    private Phase phase = Phase.NO_CANDIDATE_LEFT;
    private long hedgeNanos;
    private long retryNanos;
    private boolean isHedged;
    private boolean awaitsResult;
    private @Nullable Decision decision;

    private ForwardedCommand(
            CommandRequest request, PutOutcome.Failed refusal, EventContext event, CoordinatorContext context) {
        this(request, refusal, event.cluster().purgeFences().forwardingFence(request.partition()), event, context);
    }

    private ForwardedCommand(
            CommandRequest request,
            PutOutcome.Failed refusal,
            PurgeFence fence,
            EventContext event,
            CoordinatorContext context) {
        super(event.nextId(request.key().bucket()), request.partition(), fence);
        this.request = request;
        this.context = context;
        this.candidates = new ForwardCandidates(this, request, event, context);
        this.pauses = new ForwardPauses(request, candidates, context);
        this.failure = new ForwardFailure(candidates, request.needed(), refusal);
        this.batch = context.local().batchOf(request.key());
    }

    /**
     * @param nodes the candidates, best first; this node may be one of them
     * @param isRefusedHere whether this node has refused to coordinate the put
     * @param refusal the client's answer if no candidate can be reached
     */
    public static void start(
            CommandRequest request,
            List<NodeId> nodes,
            boolean isRefusedHere,
            PutOutcome.Failed refusal,
            EventContext event,
            CoordinatorContext context) {
        ForwardedCommand put = new ForwardedCommand(request, refusal, event, context);
        if (isRefusedHere) {
            put.candidates.triedHere();
        }
        put.begin(nodes, event);
    }

    /** Forwards a command for a strong key that this node has begun, and gives up because its disk is slow. */
    public static void takeOver(CommandRequest request, EventContext event, CoordinatorContext context) {
        ForwardedCommand put = new ForwardedCommand(request, UNREACHABLE, event, context);
        put.failure.mayHaveActed(context.self() + " has a slow disk");
        // This node no longer counts as a healthy owner, so the others go first. It remains the last resort.
        put.candidates.declined(context.self());
        put.begin(
                put.candidates.healthyOwnersFirst(ReplicaSelector.coordinators(request, event, context), event), event);
    }

    /**
     * This node has failed to decide a command for a strong key, or its version of a plain put was refused as outdated.
     * If there is time, the command goes to the other candidates, and never returns here. If a peer has forwarded it,
     * that peer gets the outcome and tries them itself.
     *
     * @param outcome a failure, or an unknown outcome if the command may have been proposed or written
     * @param fence under which it began. A later purge must go on waiting for the command, because its first version
     *     may have been deleted meanwhile, and the next one would bring the value back
     */
    public static void failedHere(
            CommandRequest request,
            PutOutcome outcome,
            PurgeFence fence,
            EventContext event,
            CoordinatorContext context) {
        if (request.replyTarget() instanceof ReplyTarget.Peer || event.nanos() >= request.deadlineNanos()) {
            request.answer(outcome, event);
            return;
        }
        PutOutcome.Failed refusal = outcome instanceof PutOutcome.Failed failed ? failed : UNREACHABLE;
        ForwardedCommand put = new ForwardedCommand(request, refusal, fence, event, context);
        if (outcome instanceof PutOutcome.Indeterminate unknown) {
            put.failure.unknown(unknown);
        }
        put.candidates.triedHere();
        put.begin(ReplicaSelector.coordinators(request, event, context), event);
    }

    private void begin(List<NodeId> nodes, EventContext event) {
        context.hedging().earn();
        context.operations().add(this);
        tryNext(nodes, event);
        context.operations().stepped(this);
    }

    @Override
    public @Nullable Key onlyKey() {
        return request.replyTarget().getsOthersNext() || !batch.isEmpty() ? null : request.key();
    }

    private void tryNext(EventContext event) {
        tryNext(ReplicaSelector.coordinators(request, event, context), event);
    }

    /**
     * Gives the put to the first candidate that has not had it and has room for another message. If there is none,
     * answers the client, unless a silent candidate may still reply, or the end of a ring change may bring another.
     */
    private void tryNext(List<NodeId> nodes, EventContext event) {
        phase = Phase.NO_CANDIDATE_LEFT;
        for (NodeId candidate : nodes) {
            if (!candidates.mayTry(candidate, event)) {
                continue;
            }
            if (!candidate.equals(context.self())) {
                event.out().count(candidates.hasSent() ? MetricEvent.PUT_FORWARD_RETRIED : MetricEvent.PUT_FORWARDED);
                forward(candidate, event);
                return;
            }
            if (takeHere(event)) {
                return;
            }
        }

        if (pauses.awaitsRing(failure.refusal(), event)) {
            phase = Phase.PAUSED;
            retryNanos = pauses.nextRetryNanos(event);
        } else if (candidates.silent().isEmpty()) {
            answer(failure.outcome(), event);
        } else if (candidates.silentNodes().noneMatch(event.cluster().view()::mayAnswer)) {
            giveUp(", which can no longer be reached", event);
        }
    }

    /** Returns whether an operation at this node has taken the put. This one then tries no further candidate. */
    private boolean takeHere(EventContext event) {
        candidates.triedHere();
        if (!candidates.silent().isEmpty() && request.returnsResult()) {
            return proposeHere(event);
        }
        PutOutcome.Failed refused = context.operations().startInPlaceOf(this, () -> startHere(event));
        if (refused != null) {
            failure.refused(refused);
            return false;
        }
        phase = Phase.ENDED;
        return true;
    }

    private boolean proposeHere(EventContext event) {
        // The proposer may answer within this call.
        phase = Phase.PROPOSED_HERE;
        CommandRequest own = request.with(new ReplyTarget.Forwarder(this::decidedHere));
        if (context.proposer().propose(own, /* mayHaveActed= */ true, event, context)
                instanceof PutOutcome.Failed refused) {
            phase = Phase.NO_CANDIDATE_LEFT;
            failure.refused(refused);
            return false;
        }
        return true;
    }

    private void decidedHere(PutOutcome outcome, EventContext event) {
        if (phase == Phase.PROPOSED_HERE) {
            hold(new Decision(outcome, /* winner= */ null), event);
            context.operations().stepped(this);
        }
    }

    /** Coordinates the put at this node. Returns null if it has begun; else why nothing was written. */
    private PutOutcome.@Nullable Failed startHere(EventContext event) {
        if (!(candidates.nextDuplicate(event).asPlainPut() instanceof PutRequest duplicate)) {
            // The flag tells the proposer that another owner may have applied the write already.
            return context.proposer()
                    .propose(request, !candidates.silent().isEmpty() || failure.isIndeterminate(), event, context);
        }

        if (!request.key().isRecord()) {
            return PutOperation.start(duplicate, event, context);
        }

        // The batch may have arrived in an earlier event. If one of its records is unreadable, none must be written.
        context.local().batchBegins(batch);
        // The table of operations could fill up between two records of a batch, and refuse only some. They were all
        // admitted when they arrived, so skip that check.
        return context.operations().admitted(() -> PutOperation.start(duplicate, event, context));
    }

    private void forward(NodeId candidate, EventContext event) {
        ForwardAttempt attempt = candidates.send(candidate, event);
        phase = attempt.isOffer() && candidates.silent().size() == 1 ? Phase.OFFERED : Phase.WAITING;
        hedgeNanos = attempt.openUntilNanos();
        retryNanos = event.nanosIn(attempt.timeoutMillis(event));
    }

    /** Gives the put to a second owner, because the offer to the first has ended. */
    private void hedge(EventContext event) {
        ForwardAttempt first = candidates.silent().getFirst();
        NodeId second = ReplicaSelector.coordinators(request, event, context).stream()
                .filter(node -> candidates.mayTry(node, event) && candidates.isHealthyOwner(node, event))
                .findFirst()
                .orElse(null);
        // If there is no hedge now, look again soon: an owner or the budget may have become available.
        hedgeNanos = event.nanos() + Hedging.MIN_HEDGE_DELAY_NANOS;
        if (second != null
                && first.isNeglected(event)
                && context.hedging().mayHedge(first.node, first.sentNanos, event.nanos())) {
            event.out().count(request.isRead() ? MetricEvent.GET_HEDGED : MetricEvent.PUT_HEDGED);
            isHedged = true;
            if (!second.equals(context.self())) {
                forward(second, event);
            } else if (takeHere(event)) {
                context.hedging().overtaken(first.node, event.nanos());
            }
        }
    }

    /** The put is still on its way to {@code node}, or that node is working on it, so the next candidate can wait. */
    @Override
    public void progressed(NodeId node, EventContext event) {
        if (candidates.attemptAt(node) instanceof ForwardAttempt attempt) {
            retryNanos = Math.max(retryNanos, attempt.progressed(event));
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        ForwardAttempt attempt = candidates.attemptAt(from);
        if (isFinished() || attempt == null || attempt.id != reply.id()) {
            return;
        }
        if (phase == Phase.DECIDED || phase == Phase.PROPOSED_HERE) {
            // The candidate has answered, so it can't act later, and the outcome need not wait for it.
            stopWaitingFor(attempt);
            if (reply instanceof Message.CoordinatePutReply late && hasResult(late.outcome())) {
                hold(new Decision(late.outcome(), attempt), event);
            } else {
                wake(event);
            }
        } else if (reply instanceof Message.Outdated) {
            String detail = from + " has purged tombstones since the put began: try again";
            failure.refused(new PutOutcome.Failed(Failure.UNAVAILABLE, detail));
            failedAt(attempt, event);
        } else if (reply instanceof Message.Declined declining) {
            declinedAt(attempt, declining, event);
        } else if (reply instanceof Message.CoordinatePutReply coordinated) {
            take(coordinated.outcome(), attempt, event);
        }
    }

    private void take(PutOutcome outcome, ForwardAttempt attempt, EventContext event) {
        switch (outcome) {
            case PutOutcome.Written written
            when hasChangedSites(attempt.node, event) -> {
                failure.mayHaveActed(attempt.node + " is no longer in this node's site");
                candidates.mayHaveActed();
                failedAt(attempt, event);
            }
            case PutOutcome.Written written -> decide(written, attempt, event);
            case PutOutcome.Indeterminate unknown -> {
                failure.unknown(unknown);
                candidates.failed(attempt.node, unknown.detail());
                failedOrLackedDocumentAt(attempt, event);
            }
            // The proposer has refused because of the command itself, as when its condition does not hold. Any other
            // proposer would do the same, so this is the outcome, even if a duplicate is unanswered.
            case PutOutcome.Failed failed
            when request.isStrong() && failed.failure().isSameEverywhere() -> decide(failed, attempt, event);
            case PutOutcome.Failed failed -> {
                failure.refusedBy(attempt.node, failed);
                candidates.failed(attempt.node, failed.detail());
                if (failed.failure() == Failure.UNAVAILABLE) {
                    failedOrLackedDocumentAt(attempt, event);
                } else {
                    failedAt(attempt, event);
                }
            }
        }
    }

    /**
     * A candidate that was sent only an outline may have refused because it lacks the document, which it reports as
     * indeterminate if it knows an earlier attempt. It may be the only owner within reach, so it gets the whole
     * document after the other healthy owners.
     */
    private void failedOrLackedDocumentAt(ForwardAttempt attempt, EventContext event) {
        if (!attempt.isOutline || event.nanos() >= request.deadlineNanos()) {
            failedAt(attempt, event);
            return;
        }
        candidates.declined(attempt.node);
        stopWaitingFor(attempt);
        tryNext(candidates.healthyOwnersFirst(ReplicaSelector.coordinators(request, event, context), event), event);
    }

    private void decide(PutOutcome outcome, ForwardAttempt winner, EventContext event) {
        // The samples set the hedge delay, which large puts, that are never hedged, would stretch.
        if (candidates.isHedgeable()) {
            winner.measure(event);
        }
        // A candidate that was asked earlier is still silent, so it may be sick.
        if (!candidates.silent().getFirst().equals(winner)) {
            context.hedging().overtaken(candidates.silent().getFirst().node, event.nanos());
        }
        stopWaitingFor(winner);
        hold(new Decision(outcome, winner), event);
    }

    private void hold(Decision decided, EventContext event) {
        phase = Phase.DECIDED;
        decision = decided;
        // The silent proposer's answer may also have been lost, so it gets only half of the remaining time.
        retryNanos = event.nanos() + (request.deadlineNanos() - event.nanos()) / 2;
        awaitsResult = !candidates.silent().isEmpty()
                && decided.outcome instanceof PutOutcome.Written written
                && written.returnedValue() == null
                && request.returnsResult()
                && candidates.silentNodes().anyMatch(event.cluster().view()::isReadable);
        wake(event);
    }

    private boolean hasResult(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written written
                && written.returnedValue() != null
                && request.returnsResult();
    }

    /**
     * Returns when the client may learn the outcome: once no duplicate of a hedged write can still be taken, and no
     * proposer is expected to send a missing result.
     */
    private long releaseNanos() {
        if (awaitsResult && !candidates.silent().isEmpty()) {
            return Math.min(retryNanos, request.deadlineNanos());
        }
        boolean isDuplicateLeft =
                isHedged && !request.isRead() && !candidates.silent().isEmpty();
        return isDuplicateLeft
                ? Math.min(candidates.silent().getLast().openUntilNanos(), request.deadlineNanos())
                : Long.MIN_VALUE;
    }

    /** The candidate may get the put once more: after the other owners if it is slow, and otherwise at once. */
    private void declinedAt(ForwardAttempt attempt, Message.Declined reply, EventContext event) {
        if (reply.mayHaveActed()) {
            failure.mayHaveActed(attempt.node + " has handed the write back");
        }
        // The hedge is due, but the reply has arrived before its timer. Hedge first: if a second owner gets the put, it
        // need not go back to the candidate that was late.
        if (phase == Phase.OFFERED && event.nanos() >= hedgeNanos) {
            hedge(event);
        }
        // A later candidate has the put, and its timer will lead on. Trying the next now would add a coordinator.
        boolean isHedgeInFlight = !candidates.silent().getLast().equals(attempt) && phase != Phase.NO_CANDIDATE_LEFT;
        if (reply.isSlow()) {
            context.hedging().overtaken(attempt.node, event.nanos());
        }
        candidates.declined(attempt.node);
        stopWaitingFor(attempt);
        if (event.nanos() < request.deadlineNanos() && !isFinished() && !isHedgeInFlight) {
            List<NodeId> nodes = ReplicaSelector.coordinators(request, event, context);
            tryNext(reply.isSlow() ? candidates.healthyOwnersFirst(nodes, event) : nodes, event);
        }
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        if (isUndecided() && candidates.attemptAt(to) instanceof ForwardAttempt attempt) {
            failure.unreachable(to);
            failedAt(attempt, event);
        }
    }

    /**
     * Whether a change of zones has put the coordinator of a local put into another site than this node. It may then
     * have counted the owners of that site, so its success does not show that a read in this site finds the write.
     */
    private boolean hasChangedSites(NodeId coordinator, EventContext event) {
        Sites sites = event.cluster().sites();
        return request.quorum() == Quorum.LOCAL && sites.zones().containsKey(coordinator) && !sites.isNear(coordinator);
    }

    @Override
    public boolean isCoordinatedHere() {
        return false;
    }

    private boolean isUndecided() {
        return phase != Phase.PROPOSED_HERE && phase != Phase.DECIDED && phase != Phase.ENDED;
    }

    private void stopWaitingFor(ForwardAttempt attempt) {
        candidates.stopWaitingFor(attempt);
        if (phase == Phase.OFFERED) {
            phase = Phase.WAITING;
        }
    }

    /** The candidate has refused, is unreachable, or does not know the outcome. Tries the next, if there is time. */
    private void failedAt(ForwardAttempt attempt, EventContext event) {
        stopWaitingFor(attempt);
        tryNextInTime(event);
    }

    private void tryNextInTime(EventContext event) {
        if (event.nanos() < request.deadlineNanos()) {
            tryNext(event);
        } else if (candidates.silent().isEmpty()) {
            answer(failure.outcome(), event);
        }
    }

    private void endPause(EventContext event) {
        phase = Phase.NO_CANDIDATE_LEFT;
        candidates.readmitThoseInOtherRing();
        tryNextInTime(event);
    }

    /** Tries the next candidate at once if all silent ones are suspected or down, or if none was left before. */
    @Override
    public void viewChanged(EventContext event) {
        if (phase == Phase.PAUSED) {
            endPause(event);
        } else if (isUndecided()
                && (phase == Phase.NO_CANDIDATE_LEFT
                        || candidates.silentNodes().noneMatch(event.cluster().view()::isReadable))) {
            tryNext(event);
        }
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() < wakeNanos()) {
            return;
        }
        if (phase == Phase.DECIDED) {
            Decision decided = Objects.requireNonNull(decision);
            if (decided.winner != null) {
                candidates.remind(decided.winner, event);
            }
            answer(decided.outcome, event);
        } else if (phase == Phase.PAUSED) {
            endPause(event);
        } else if (event.nanos() >= request.deadlineNanos()) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            giveUp(" before the deadline", event);
        } else if (event.nanos() >= retryNanos) {
            timedOut(event);
        } else {
            hedge(event);
        }
    }

    /**
     * The last candidate has not answered in time. A further one that is just as slow would only get more load, so the
     * put passes it over, and looks again later if no other takes it. Shortly before the deadline it asks even those.
     */
    private void timedOut(EventContext event) {
        ForwardAttempt last = candidates.silent().getLast();
        List<NodeId> nodes = ReplicaSelector.coordinators(request, event, context);
        long heededUntilNanos = Backlog.heededUntilNanos(last.sentNanos, request.deadlineNanos());
        boolean isAnyPassedOver = event.nanos() < heededUntilNanos
                && nodes.removeIf(node ->
                        candidates.mayTry(node, event) && context.isJustAsSlow(node, last.kind, last.sentNanos, event));
        tryNext(nodes, event);
        if (isAnyPassedOver && phase == Phase.NO_CANDIDATE_LEFT) {
            phase = Phase.WAITING;
            retryNanos =
                    Math.min(heededUntilNanos, event.nanosIn(context.limits().replicaTimeoutMillis()));
        }
    }

    private void giveUp(String why, EventContext event) {
        event.out().count(MetricEvent.PUT_INDETERMINATE);
        answer(failure.unanswered(why), event);
    }

    private void answer(PutOutcome outcome, EventContext event) {
        phase = Phase.ENDED;
        if (outcome instanceof PutOutcome.Failed failed) {
            request.refuse(failed, context, event);
        } else {
            request.answer(outcome, event);
        }
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        if (phase == Phase.PAUSED && candidates.silent().isEmpty()) {
            observer.waits(request.key(), Wait.OTHER);
            return;
        }
        KeyLock lock = request.isStrong() ? observer.knownLock(request.key()) : null;
        // A transaction does not wait for a lock that its own attempt holds.
        boolean isLockedOut = lock != null
                && !(request.action() instanceof Action.Lock own
                        && own.attempt().equals(lock.attempt()));
        observer.waits(
                request.key(), isLockedOut ? Wait.LOCK : Wait.forSilent(candidates.silentNodes(), context.self()));
    }

    @Override
    public long wakeNanos() {
        return switch (phase) {
            case OFFERED -> Math.min(Math.min(hedgeNanos, retryNanos), request.deadlineNanos());
            case WAITING, PAUSED -> Math.min(retryNanos, request.deadlineNanos());
            case NO_CANDIDATE_LEFT -> request.deadlineNanos();
            case DECIDED -> releaseNanos();
            case PROPOSED_HERE, ENDED -> NEVER;
        };
    }

    @Override
    public boolean isFinished() {
        return phase == Phase.ENDED;
    }

    @Override
    public void release() {
        List.copyOf(candidates.silent()).forEach(candidates::stopWaitingFor);
    }
}
