package dev.gramme.protocol.strong;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.ReplyTarget;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.coordinator.put.ForwardedCommand;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;

/**
 * A command for a strong key, from its arrival at the proposer until it is answered. This class keeps its deadline and
 * sends the answer. The command may be a write, a read, a lock or a release.
 *
 * <p>A command that can't proceed is <em>parked</em>: {@link LocalProposer} keeps it for a later round. That happens if
 * the key is locked, if memory is short, or if the bucket's history has fallen behind in publishing the key's changes.
 */
final class StrongCommand extends Operation {

    private final CommandRequest request;

    private final CoordinatorContext context;
    private final LocalProposer proposer;

    /** The age of a write counts from this time of day. */
    private final long dateMillis;

    private final ProposedAnswers answers = new ProposedAnswers();

    private final long arrivedNanos;
    private final long waitsForHistoryUntilNanos;

    /**
     * A lock request waits for another transaction's lock only until then. If it took longer, its sender would turn to
     * a second proposer. All other commands wait for a lock until their deadlines.
     */
    private final long waitsUntilNanos;

    /**
     * When a parked command tries again; {@code NEVER} exactly if it is not parked. It needs a timer because the
     * command that frees its key may go to another proposer.
     */
    private long retryNanos = NEVER;

    /** The earliest time for the next {@link #reportProgress}. Most commands are answered before the first. */
    private long reportNanos;

    /**
     * Whether this node may hand the command to another owner as soon as its own disk is slow. False if it is the last
     * resort, as when the command has come back from other owners. It then gives the command up only if its disk stalls
     * for the whole replica timeout.
     */
    private final boolean mayMoveAtOnce;

    /**
     * When to send a report of progress for an offer, halfway to its end, so that the sender does not hedge. The
     * command may be waiting for a lock, a busy key or an overloaded cluster, and a second proposer would only compete
     * with this one. If this node's disk is to blame, it resigns by itself.
     */
    private long reassureNanos = NEVER;

    /**
     * Whether a transaction's lock has held the command up. It only serves metrics and the explanation of a timeout.
     */
    private boolean hasMetLock;
    /** Whether some owner may hold a state with this write, or may still propose one. */
    private boolean mayHaveActed;

    /** When the command was first in a proposal of this node. */
    private long proposedNanos = NEVER;

    private boolean answered;

    StrongCommand(
            CommandRequest request,
            boolean mayHaveActed,
            LocalProposer proposer,
            EventContext event,
            CoordinatorContext context) {
        super(request.key(), request.partition(), event);
        PutCommand dated =
                request.command() instanceof PutCommand put ? context.local().withRequestTime(put, event) : null;
        this.request = dated == null ? request : request.with(dated);
        this.mayHaveActed = mayHaveActed;
        this.context = context;
        this.proposer = proposer;
        this.arrivedNanos = event.nanos();
        this.dateMillis = dated == null ? event.now().wallMillis() : dated.dateMillis();
        this.waitsUntilNanos = event.nanosIn(waitMillis());
        // If the bucket's history is behind, the write may wait for it. That must end while the write is still fresh,
        // because a busy key does not apply one that it may have forgotten. A fifth of that time, and half of the time
        // to the deadline, are left for the round.
        this.waitsForHistoryUntilNanos = Math.min(
                event.nanosIn(event.cluster().retryWindow().freshMillis() * 4L / 5),
                event.nanos() + (request.deadlineNanos() - event.nanos()) / 2);
        this.reportNanos = waitsUntilNanos;
        this.mayMoveAtOnce =
                request.replyTarget() instanceof ReplyTarget.Peer sender ? sender.isOffer() : !mayHaveActed;
        if (request.replyTarget() instanceof ReplyTarget.Peer sender && sender.isOffer()) {
            reassureNanos = event.nanosIn((sender.offerEndMillis() - event.now().wallMillis()) / 2);
        }
    }

    /**
     * The interval of retries and reports. It is well below the replica timeout, after which the sender would turn to
     * another proposer.
     */
    private long waitMillis() {
        return context.limits().replicaTimeoutMillis() / 4;
    }

    /** The command is in a round again. */
    void unparked() {
        retryAt(NEVER);
    }

    void retryAt(long nanos) {
        retryNanos = nanos;
        context.operations().stepped(this);
    }

    private boolean waitsForLock(EventContext event) {
        return !(request.action() instanceof Action.Lock lock) || (lock.waits() && event.nanos() < waitsUntilNanos);
    }

    private void park(EventContext event) {
        proposer.park(this);
        retryAt(event.nanosIn(waitMillis()));
    }

    /** Whether parked commands may go on after this one, because it is a release or a trim. */
    boolean freesKey() {
        return request.action() instanceof Action.Release
                || (request.action() instanceof Action.Trim trim && trim.last() != null);
    }

    /**
     * Whether the command may add a change to a history, and so is subject to its backpressure. That holds for clients'
     * writes and restores. A transaction is held back at its lock, because the release that writes its value must not
     * wait.
     */
    boolean addsChange() {
        Action action = request.action();
        return !(request.isRead() || action instanceof Action.Repeatable)
                || action instanceof Action.Lock
                || action instanceof Action.Restore;
    }

    boolean isCoveredByLease() {
        return proposer.historyLeases().covers(request.key(), arrivedNanos);
    }

    boolean mayWaitForHistory(EventContext event) {
        return event.nanos() < waitsForHistoryUntilNanos;
    }

    /** Parks the command until its key is trimmed, if it can wait. Returns whether it does. */
    boolean awaitsTrim(EventContext event) {
        if (!addsChange() || !mayWaitForHistory(event)) {
            return false;
        }
        park(event);
        reportProgress(event);
        return true;
    }

    /** Parks the command until other rounds leave room for the state of its key. */
    void awaitMemory(EventContext event) {
        park(event);
        reportProgress(event);
    }

    CommandRequest request() {
        return request;
    }

    /** Orders the commands that have waited, by hybrid logical time. */
    long requestTime() {
        return request.command() instanceof PutCommand put ? put.requestTime() : HybridLogicalClock.firstOf(dateMillis);
    }

    PutOutcome carryOut(StrongKeyMachine machine, EventContext event) {
        // Tombstones have been purged since the restore began. The backup may hold a value whose tombstone is now gone,
        // and restoring it would undo the delete.
        if (request.action() instanceof Action.Restore restore
                && restore.fence().isOlderThan(event.cluster().purgeFences().minimumMergeFence(partition))) {
            return new PutOutcome.Failed(Failure.UNAVAILABLE, "tombstones were purged since the restore began");
        }
        // The partition may have been lost while the command was parked.
        if (proposer.refusalIfLost(request) instanceof PutOutcome.Failed lost) {
            return lost;
        }
        return machine.carryOut(
                request.command(), dateMillis, answers, event.cluster().knobs());
    }

    /** Whether the receiver of the answer may at once read other keys, as a listing does, and so need the disk. */
    boolean mayLeadToOtherKeys() {
        return request.replyTarget().getsOthersNext();
    }

    long deadlineNanos() {
        return request.deadlineNanos();
    }

    /** Tells the node that has forwarded the command that its round is advancing. */
    void reportProgress(EventContext event) {
        if (!answered && event.nanos() >= reportNanos) {
            reportNanos = event.nanosIn(waitMillis());
            request.replyTarget().progressed(event);
        }
    }

    /** Hands the command to another owner, if it can, because this node's disk is slow. */
    void resign(EventContext event) {
        if (answered || !mayMove(event)) {
            return;
        }
        endWithoutOutcome();
        if (request.replyTarget() instanceof ReplyTarget.Peer sender) {
            sender.decline(/* isSlow= */ true, mayHaveActed, event);
        } else {
            ForwardedCommand.takeOver(request, event, context);
        }
    }

    /**
     * Whether the command may go to another proposer now. If this node is the last resort, or may be the only one to
     * know the command's result, it first waits for the whole replica timeout. For a result, that begins with the
     * proposal: the time in the queue of a busy key says nothing about this node's disk.
     */
    private boolean mayMove(EventContext event) {
        long sinceNanos = holdsResult() && proposedNanos != NEVER ? proposedNanos : arrivedNanos;
        long waitedMillis = (event.nanos() - sinceNanos) / EventContext.NANOS_PER_MILLI;
        return (mayMoveAtOnce && !holdsResult())
                || waitedMillis >= context.limits().replicaTimeoutMillis();
    }

    /**
     * Whether the command has been proposed, and has a result that another proposer may not know. The key may store
     * only a fingerprint of it, so the client would not get it from there.
     */
    private boolean holdsResult() {
        return !answers.all().isEmpty() && request.returnsResult();
    }

    /** Hands back an offer that has ended, since its sender may have turned to another proposer. */
    void declineIfOfferEnded(EventContext event) {
        if (!answered
                && !holdsResult()
                && request.replyTarget() instanceof ReplyTarget.Peer sender
                && sender.hasOfferEnded(event.now().wallMillis())) {
            endWithoutOutcome();
            sender.decline(/* isSlow= */ false, mayHaveActed, event);
        }
    }

    private void endWithoutOutcome() {
        answered = true;
        context.operations().stepped(this);
    }

    /** Notes that the command is in a proposal, so that it may take effect even if its round fails. */
    void proposed(EventContext event) {
        proposedNanos = Math.min(proposedNanos, event.nanos());
        mayHaveActed = true;
    }

    /**
     * Answers the client, unless it was answered at its deadline, or parks a command that may wait for a lock. If the
     * command may have been proposed, a failure is reported as indeterminate, unless every proposer would refuse it in
     * the same way.
     */
    void answer(PutOutcome outcome, EventContext event) {
        if (freesKey()) {
            proposer.retryParked(request.key(), event);
        }
        if (answered) {
            return;
        }
        if (outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.LOCKED && waitsForLock(event)) {
            if (!hasMetLock) {
                event.out().count(MetricEvent.LOCK_AWAITED);
            }
            hasMetLock = true;
            park(event);
            return;
        }
        answered = true;
        context.operations().stepped(this);
        if (outcome instanceof PutOutcome.Failed failed && !failed.failure().isSameEverywhere()) {
            fail(failed, event);
        } else {
            request.answer(outcome, event);
        }
    }

    private void fail(PutOutcome.Failed failed, EventContext event) {
        PutOutcome outcome = failed;
        if (mayHaveActed) {
            event.out().count(MetricEvent.PUT_INDETERMINATE);
            outcome = new PutOutcome.Indeterminate(
                    1, Majority.of(event.cluster().view(), partition).size(), failed.detail());
        }
        // No poll is won without this node's vote, so the other owners may succeed where it has failed, as when its
        // disk has just become full. An overloaded key, however, would only get a rival proposer.
        if (failed.failure() == Failure.UNAVAILABLE || failed.failure() == Failure.STORAGE_FULL) {
            ForwardedCommand.failedHere(request, outcome, fence, event, context);
        } else {
            request.answer(outcome, event);
        }
    }

    @Override
    public void wake(EventContext event) {
        if (!answered && event.nanos() >= reassureNanos) {
            reassureNanos = NEVER;
            request.replyTarget().progressed(event);
        }
        boolean isParked = retryNanos != NEVER;
        if (!answered && event.nanos() >= request.deadlineNanos()) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            String why = hasMetLock
                    ? "a transaction has held the key until"
                    : "the owners of the key have not agreed before";
            answer(new PutOutcome.Failed(Failure.UNAVAILABLE, why + " the deadline"), event);
        }
        // All parked commands of the key try again together. This also removes an answered one from their list.
        if (isParked && (answered || event.nanos() >= retryNanos)) {
            proposer.enqueue(request.key(), proposer.unpark(request.key()), event, context);
        }
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        if (retryNanos != NEVER) {
            observer.waits(request.key(), hasMetLock ? Wait.LOCK : Wait.QUEUE);
        }
    }

    @Override
    public long wakeNanos() {
        return Math.min(Math.min(reassureNanos, retryNanos), request.deadlineNanos());
    }

    @Override
    public boolean isFinished() {
        return answered;
    }
}
