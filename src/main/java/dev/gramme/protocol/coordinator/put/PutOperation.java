package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.FilledPlaces;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteResult;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One put at the node that coordinates it (DeCandia et al. 2007, 4.5 and 4.6).
 *
 * <ol>
 *   <li>Plan which nodes store the version, and refuse the put if fewer than W can.
 *   <li>Write the version here, and send it to the other nodes at the same time.
 *   <li>Replace each node that refuses or stays silent by the next healthy one, which keeps a hint for the owner.
 *   <li>Answer the client as soon as the places of W owners are filled, each by the owner or its fallback ({@link
 *       PutTracker}), or as soon as they can't be.
 * </ol>
 *
 * <p>The operation outlives its answer: it ends when each owner has the version or some node keeps a hint for it.
 */
final class PutOperation extends Operation implements WriteWaiter {
    private enum State {
        /** The places of W owners are being filled, and the client waits. */
        COLLECTING,
        /** The client has its answer. Each owner that lacks the version still gets it, or a hint. */
        COMPLETING,
        /** The deadline is over: nothing is awaited any more. */
        ENDED
    }

    private final PutRequest request;
    private final WritePlan plan;
    private final WriteResult.Written ownWrite;
    private final CoordinatorContext context;
    private final WriteAttempts attempts;

    private final OwnCopy ownCopy;
    private final OpenPlaces openPlaces = new OpenPlaces();

    private State state = State.COLLECTING;
    private PutTracker tracker;
    private int hintCount;

    private PutOperation(
            long id, PutRequest request, WritePlan plan, WriteResult.Written ownWrite, CoordinatorContext context) {
        super(id, request.partition(), ownWrite.fence());
        this.request = request;
        this.plan = plan;
        this.ownWrite = ownWrite;
        this.context = context;
        this.attempts = new WriteAttempts(id, request, plan, ownWrite, context);
        this.ownCopy = new OwnCopy(plan.own().places());
        this.tracker = PutTracker.waitingFor(request.needed(), plan.quorums()).withAsked();
        this.hintCount = plan.unserved().size() + (plan.own().isPrimary() ? 0 : 1);
    }

    /**
     * Writes the version here and sends it to the other nodes, unless this node can't coordinate the put.
     *
     * @return null if the operation has begun; else why nothing was written
     */
    static PutOutcome.@Nullable Failed start(PutRequest request, EventContext event, CoordinatorContext context) {
        WritePlan plan = WritePlan.of(request.partition(), request.isStrict(), context.self(), event.cluster());
        PutOutcome.Failed refusal = Admission.refusal(request, plan, event, context);
        if (refusal != null) {
            return refusal;
        }
        WriteResult result =
                context.local().write(request.write(), request.partition(), plan.ownHintFor(), plan.unserved(), event);
        return switch (result) {
            case WriteResult.Refused refused -> new PutOutcome.Failed(refused.failure(), refused.detail());
            case WriteResult.Written ownWrite -> {
                PutOperation put = new PutOperation(
                        event.out().nextId(RequestOrigin.COORDINATOR), request, plan, ownWrite, context);
                event.out().await(ownWrite.token(), put);
                context.sharedVersions().written(request);
                context.operations().add(put);
                put.sendToOthers(event);
                context.operations().stepped(put);
                yield null;
            }
        };
    }

    @Override
    public Key onlyKey() {
        return request.key();
    }

    private void sendToOthers(EventContext event) {
        boolean isOwner = plan.own().isPrimary();
        event.out().count(isOwner ? MetricEvent.PUT_COORDINATED : MetricEvent.PUT_COORDINATED_BY_FALLBACK);
        if (ownWrite.siblings() > 1) {
            event.out().count(MetricEvent.PUT_MADE_SIBLINGS);
        }
        for (PreferenceList.Entry target : plan.others()) {
            ask(target, event);
        }
    }

    private void ask(PreferenceList.Entry target, EventContext event) {
        if (!context.latency().hasRoom(target.node())) {
            replace(target, event);
            return;
        }
        if (target.hintFor() != null) {
            event.out().count(target.isPrimary() ? MetricEvent.OWNER_ASKED_AS_FALLBACK : MetricEvent.FALLBACK_ASKED);
        }
        tracker = tracker.withAsked();
        attempts.send(attempts.add(target, event.nanosIn(context.limits().replicaTimeoutMillis())), event);
    }

    private void replaceOnce(WriteAttempt attempt, EventContext event) {
        if (!attempt.replaced) {
            attempt.replaced = true;
            replace(attempt.target, event);
        }
    }

    private void replace(PreferenceList.Entry target, EventContext event) {
        for (NodeId owner : target.servedOwners()) {
            replace(owner, event);
        }
    }

    /** Makes the next healthy node keep a hint for {@code owner}, or this node if there is none. */
    private void replace(NodeId owner, EventContext event) {
        if (owner.equals(plan.own().hintFor()) && !ownCopy.isRefused()) {
            standInFor(owner);
            return;
        }
        NodeId fallback = attempts.nextFallback();
        if (fallback != null) {
            ask(PreferenceList.Entry.fallback(fallback, owner), event);
            return;
        }
        long hint = keepHint(owner, event);
        if (request.isStrict()) {
            return;
        }
        boolean isOwnCopyShared = hint != 0 && ownCopy.alsoStandInFor(owner, tracker.quorums());
        if (isOwnCopyShared) {
            tracker = tracker.withAsked();
            event.out().await(hint, this);
        }
        for (List<NodeId> set : tracker.quorums()) {
            if (!isOwnCopyShared || FilledPlaces.in(set, ownCopy.places()) != null) {
                openPlaces.open(owner, set);
            }
        }
        shareOpenPlaces(event);
    }

    /** This node's own copy is a hint for {@code owner}, and fills its place from now on. */
    private void standInFor(NodeId owner) {
        if (!request.isStrict() && ownCopy.standInFor(owner) && ownCopy.isStored()) {
            tracker = tracker.withAsked().withStored(ownCopy.places());
        }
    }

    /**
     * Fills the places of owners for which no fallback is left, as {@link dev.gramme.model.ring.WriteFallbacks} does
     * for owners that are down: while the ring changes, one copy may fill a place of each ring.
     */
    private void shareOpenPlaces(EventContext event) {
        while (!isAnswered()
                && openPlaces.share(attempts) instanceof OpenPlaces.Share(WriteAttempt copy, NodeId owner)) {
            tracker = tracker.withAsked();
            long requestId = event.out().nextId(RequestOrigin.COORDINATOR);
            Message.ReplicaPut message = attempts.message(requestId, copy.node(), owner, event);
            new HintRequest(this, copy, owner, message, request.deadlineNanos()).begin(context.operations(), event);
        }
    }

    void hintRequestEnded(WriteAttempt copy, NodeId owner, boolean isKept, EventContext event) {
        hintCount += isKept ? 1 : 0;
        furtherPlace(copy.target.places(), owner, isKept);
        answerIfDecided(event);
        context.operations().stepped(this);
    }

    private void furtherPlace(List<NodeId> places, NodeId owner, boolean isFilled) {
        tracker = isFilled ? tracker.withHintKept(places, owner) : tracker.withRefusal();
    }

    /** @return the token of the write; 0 if no hint was written */
    private long keepHint(NodeId owner, EventContext event) {
        if (owner.equals(context.self())) {
            return 0;
        }
        hintCount++;
        return context.local().keepHint(partition, request.key(), owner, ownWrite.state(), fence, event);
    }

    /** The version is on this node's disk, or a hint for a further owner. */
    @Override
    public void writeEnded(long token, ReplicaStatus status, EventContext event) {
        boolean isDurable = status == ReplicaStatus.OK;
        if (token == ownWrite.token()) {
            ownWriteEnded(isDurable, event);
        } else {
            NodeId owner = ownCopy.hintEnded();
            if (owner != null) {
                furtherPlace(ownCopy.places(), owner, isDurable && ownCopy.isStored());
            }
        }
        answerIfDecided(event);
        context.operations().stepped(this);
    }

    @Override
    public boolean mayWaitForDisk() {
        return context.sharedVersions().isAnyWaitingFor(request);
    }

    private void ownWriteEnded(boolean isDurable, EventContext event) {
        ownCopy.ended(isDurable);
        if (isDurable) {
            tracker = tracker.withStored(ownCopy.places());
            return;
        }
        tracker = tracker.withRefusal();
        // If the copy fills no place, its owner was asked too, and is replaced when it does not answer.
        if (state != State.ENDED && !ownCopy.places().isEmpty()) {
            replace(plan.own(), event);
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        if (reply instanceof Message.ReplicaPutReply put) {
            replied(from, put.status(), event);
        } else if (reply instanceof Message.Outdated outdated) {
            outdated(from, outdated, event);
        }
    }

    /** Nothing was sent. The queue to the node may be full for a moment only, so the put also asks it again. */
    @Override
    public void undeliverable(NodeId to, EventContext event) {
        WriteAttempt attempt = attempts.answered(to);
        if (attempt != null && attempt.state != WriteAttempt.State.NOT_YET) {
            retryLater(attempt, attempt.timeoutNanos, event);
            answerIfDecided(event);
        }
    }

    private void replied(NodeId from, ReplicaStatus status, EventContext event) {
        WriteAttempt attempt = attempts.answered(from);
        if (attempt == null) {
            return;
        }
        if (status == ReplicaStatus.OK) {
            attempt.state = WriteAttempt.State.STORED;
            tracker = tracker.withStored(attempt.target.places());
            hintCount += attempt.target.hintFor() == null ? 0 : 1;
            shareOpenPlaces(event);
        } else if (status != ReplicaStatus.NOT_OWNER) {
            refused(attempt, event);
        } else if (attempt.state != WriteAttempt.State.NOT_YET) {
            doesNotOwn(attempt, event);
        }
        answerIfDecided(event);
    }

    /** Tombstones were purged since the put began; or {@code from} is a new owner that does not know yet which were. */
    private void outdated(NodeId from, Message.Outdated reply, EventContext event) {
        WriteAttempt attempt = attempts.answered(from);
        if (attempt == null || attempt.state == WriteAttempt.State.NOT_YET) {
            return;
        }
        if (fence < Math.max(reply.fence(), reply.purgedFence())) {
            refused(attempt, event);
        } else {
            // It mostly knows within 50 ms. While the ring changes, there may be no fallback for it.
            boolean isRingChanging = tracker.quorums().size() > 1;
            retryLater(attempt, isRingChanging ? request.deadlineNanos() : attempt.timeoutNanos, event);
        }
        answerIfDecided(event);
    }

    private void doesNotOwn(WriteAttempt attempt, EventContext event) {
        Topology topology = event.cluster().view().topology();
        switch (NonOwner.of(attempt.target, tracker.quorums(), topology, partition)) {
            case FORMER_OWNER -> {
                attempt.state = WriteAttempt.State.REFUSED;
                tracker = tracker.withFormerOwner(attempt.node());
                if (attempt.target.hintFor() != null) {
                    replace(attempt.target.hintFor(), event);
                }
            }
            case FUTURE_OWNER -> retryLater(attempt, request.deadlineNanos(), event);
            case OTHER -> refused(attempt, event);
        }
    }

    /** Replaces a node that can't store the version yet, and also asks it again as long as the client waits. */
    private void retryLater(WriteAttempt attempt, long untilNanos, EventContext event) {
        if (!isAnswered() && attempt.retryLater(event.nanos(), untilNanos)) {
            replaceOnce(attempt, event);
        } else {
            refused(attempt, event);
        }
    }

    private void refused(WriteAttempt attempt, EventContext event) {
        attempt.state = WriteAttempt.State.REFUSED;
        tracker = tracker.withRefusal();
        replaceOnce(attempt, event);
    }

    @Override
    public void viewChanged(EventContext event) {
        Topology topology = event.cluster().view().topology();
        tracker = tracker.after(topology.quorums(partition));
        int asked = attempts.size(); // The loop may add others.
        for (int i = 0; i < asked; i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.isOver()) {
                continue;
            }
            if (attempt.target.isPrimary() && !topology.owns(attempt.node(), partition)) {
                attempts.release(attempt);
                doesNotOwn(attempt, event);
            } else if (attempt.state == WriteAttempt.State.WAITING && !attempt.isReachable(event)) {
                attempt.state = WriteAttempt.State.SILENT;
                replaceOnce(attempt, event);
            }
        }
        answerIfDecided(event);
    }

    @Override
    public void wake(EventContext event) {
        boolean isOver = event.nanos() >= request.deadlineNanos();
        int asked = attempts.size();
        for (int i = 0; i < asked; i++) {
            WriteAttempt attempt = attempts.get(i);
            if (isOver) {
                keepHintsIfSilent(attempt, event);
            } else if (event.nanos() >= attempt.dueNanos()) {
                timeOutOrAskAgain(attempt, event);
            }
        }
        answerIfDecided(event);
        if (isOver) {
            if (!isAnswered()) {
                event.out().count(MetricEvent.REQUEST_TIMED_OUT);
                answer(event);
            }
            state = State.ENDED;
        }
    }

    private void keepHintsIfSilent(WriteAttempt attempt, EventContext event) {
        if (attempt.state == WriteAttempt.State.WAITING) {
            attempt.state = WriteAttempt.State.SILENT;
            if (!attempt.replaced) {
                attempt.target.servedOwners().forEach(owner -> keepHint(owner, event));
            }
        }
    }

    private void timeOutOrAskAgain(WriteAttempt attempt, EventContext event) {
        if (attempt.state == WriteAttempt.State.WAITING) {
            attempt.state = WriteAttempt.State.SILENT;
            replaceOnce(attempt, event);
        } else if (!isAnswered()) {
            if (context.latency().hasRoom(attempt.node())) {
                event.out().count(MetricEvent.PUT_ASKED_AGAIN);
                attempts.send(attempt, event);
            } else {
                refused(attempt, event);
            }
        }
    }

    private void answerIfDecided(EventContext event) {
        if (!isAnswered() && (tracker.verdict() != PutTracker.Verdict.UNDECIDED || isHopeless(event))) {
            answer(event);
        }
    }

    /** Answers the client: "written", or "indeterminate", because this node has the version and it may appear later. */
    private void answer(EventContext event) {
        state = State.COMPLETING;
        if (tracker.isEnough()) {
            int nodes = attempts.stored() + (ownCopy.isStored() ? 1 : 0);
            request.answer(tracker.written(ownWrite, context.self(), hintCount, nodes), event);
        } else {
            event.out().count(MetricEvent.PUT_INDETERMINATE);
            request.answer(tracker.indeterminate(attempts.silent()), event);
        }
        context.sharedVersions().beginWaiting(request, event, context);
    }

    /**
     * Whether no node can still store the version. While the ring changes there is always something to wait for: a node
     * that leaves goes down as soon as it has ended the change, and when this node has ended it too, the other owners
     * are enough.
     */
    private boolean isHopeless(EventContext event) {
        return tracker.quorums().size() == 1
                && !ownCopy.isAwaited()
                && !ownCopy.isHintAwaited()
                && !attempts.isAnyReachable(event);
    }

    @Override
    public long wakeNanos() {
        return Math.min(attempts.dueNanos(isAnswered()), request.deadlineNanos());
    }

    @Override
    public boolean isAnswered() {
        return state != State.COLLECTING;
    }

    @Override
    public boolean isFinished() {
        return state == State.ENDED || isAnswered() && !ownCopy.isAwaited() && attempts.dueNanos(true) == NEVER;
    }

    @Override
    public void release() {
        attempts.release();
    }
}
