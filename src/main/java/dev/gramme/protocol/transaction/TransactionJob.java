package dev.gramme.protocol.transaction;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.strong.StrongKeyMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one transaction at the node that the client asked, in the five steps of the package description: open,
 * lock, decide, release and end.
 *
 * <p>If the {@link TransactionStatus} exists already, the request is a retry. The job then waits for the earlier
 * request and returns its outcome, finishes it if it was decided and left, or starts afresh if it was aborted.
 *
 * <p>The client's deadline limits the steps before the decision. After that it only limits the answer, and the work
 * goes on.
 */
final class TransactionJob implements TransactionQueue.Entry, Locking.Listener {
    /**
     * A step that has begun may end this long after the deadline. Cutting it off would leave its lock to the sweep, and
     * the transactions that wait for that key would then miss their deadlines too.
     */
    private static final int GRACE_MILLIS = 350;

    /** How often a job checks whether an earlier request with the same name is still running. */
    private static final int POLL_MILLIS = 50;

    /** After so many tries, the owners of the status take over. They may reach keys that this node can't. */
    private static final Knob MAX_RELEASE_TRIES = new Knob("tries to release locks", 3, 1);

    /** Is told of a job's progress. */
    interface Listener {
        /** The client gets its answer. This may come before or after {@link #ended}. */
        void answered(TransactionJob job);

        void ended(TransactionJob job);
    }

    private final Transaction transaction;
    private final LockedKeys keys;
    private final Key statusKey;
    private final Transactions.Node node;
    private final Heartbeats heartbeats;
    /** Sends commands that time out shortly after the client's deadline. */
    private final TransactionClient untilDeadline;
    /** Sends the commit and the cleanup, which get at least the default timeout however late it is. */
    private final TransactionClient beyondDeadline;

    private final ByteBudget.Share memory;
    private final Listener listener;
    private final Consumer<Transaction.Outcome> client;
    private final long deadlineNanos;

    private final Locking locking;

    /** The locks whose releases have succeeded, so that a further try skips them. Used only for lookups. */
    private final Set<Dot> released = new HashSet<>();

    private final Backoff releasePauses = new Backoff(/* firstMillis= */ 250, /* maxMillis= */ 1_000);
    private JobState state = JobState.QUEUED;
    private boolean isAnswered;
    /**
     * The dot of the open status that this job has written last. It names the attempt in its locks, and the commit
     * succeeds only if the status still has it. {@code NEVER_WRITTEN} before the first attempt.
     */
    private Dot attempt = Register.NEVER_WRITTEN;
    /** Tells other nodes that this one is at work on the transaction, so that they do not start its recovery. */
    private Heartbeats.@Nullable Heartbeat heartbeat;

    private int releaseTries;

    TransactionJob(
            LockedKeys keys,
            Transactions.Node node,
            Heartbeats heartbeats,
            TransactionClient steps,
            ByteBudget.Share memory,
            Listener listener,
            Consumer<Transaction.Outcome> client) {
        this.transaction = keys.transaction();
        this.keys = keys;
        this.statusKey = TransactionStatus.keyOf(transaction.name());
        this.node = node;
        this.heartbeats = heartbeats;
        this.memory = memory;
        this.listener = listener;
        this.client = client;
        this.deadlineNanos = node.nanosIn(transaction.timeoutMillis());
        this.untilDeadline = steps.withTimeout(() -> leftMillis() + GRACE_MILLIS);
        this.beyondDeadline = steps.withTimeout(() -> Math.max(leftMillis(), RequestOptions.DEFAULT_TIMEOUT_MILLIS));
        this.locking = new Locking(keys, node, untilDeadline, beyondDeadline, memory, deadlineNanos, this);
    }

    private void enter(JobState next) {
        state = state.to(next);
    }

    private long leftMillis() {
        return (deadlineNanos - node.now().nanos()) / EventContext.NANOS_PER_MILLI;
    }

    private boolean isLate() {
        return node.hasPassed(deadlineNanos);
    }

    @Override
    public boolean tryReserve() {
        return memory.tryResize(keys.memoryBytes());
    }

    @Override
    public void refuse(String why) {
        endWith(new Transaction.Failed(Failure.OVERLOADED, why, /* mayHaveActed= */ false));
    }

    /**
     * Begins an attempt by creating the open status, unless a heartbeat shows that some node is already working on a
     * transaction of this name.
     */
    @Override
    public void start() {
        enter(JobState.OPENING);
        if (heartbeats.isStatusCovered(transaction.name())) {
            enter(JobState.AWAITING_EARLIER);
            untilDeadline.after(POLL_MILLIS, this::pollEarlier);
        } else {
            // The null demands that there is no status yet. An open status never expires, so the 0 has no effect.
            untilDeadline.write(
                    statusKey,
                    /* replaced= */ null,
                    TransactionStatus.open(transaction.digest()),
                    /* rememberedMillis= */ 0,
                    this::opened);
        }
    }

    private void startAgain() {
        stopHeartbeat();
        if (isLate()) {
            endWith(Failures.late("the transaction was aborted because it took too long", /* mayHaveActed= */ false));
        } else {
            start();
        }
    }

    /**
     * Goes on to lock the keys if this job has created the status. Otherwise it reads the status. Either one existed
     * already, or the write was repeated after another node had replaced this job's status. Such a write succeeds, but
     * has a placeholder as its dot ({@link StrongKeyMachine#OUTDATED}), which can't name an attempt.
     */
    private void opened(PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written written && !written.dot().equals(StrongKeyMachine.OUTDATED)) {
            enter(JobState.LOCKING);
            attempt = written.dot();
            heartbeat = heartbeats.forCoordinator(transaction.name(), attempt);
            locking.lockAll(attempt);
        } else if (outcome instanceof PutOutcome.Written
                || TransactionClient.isRefused(outcome, Failure.CONDITION_FAILED)) {
            enter(JobState.AWAITING_EARLIER);
            pollEarlier();
        } else {
            endWith(Failures.causedBy(outcome, /* mayHaveActed= */ false));
        }
    }

    /** Reads the status of an earlier request with the same name, once no node is working on it. */
    private void pollEarlier() {
        if (heartbeats.isStatusCovered(transaction.name())) {
            pollEarlierLater();
        } else {
            untilDeadline.read(statusKey, this::foundEarlier, this::leaveToOwners);
        }
    }

    private void pollEarlierLater() {
        if (isLate()) {
            endWith(Failures.late(
                    "an earlier request with this idempotency key is still running", /* mayHaveActed= */ true));
        } else {
            untilDeadline.after(POLL_MILLIS, this::pollEarlier);
        }
    }

    /** Acts on the status of an earlier request. Null means that there is none, as after an abort. */
    private void foundEarlier(TransactionStatus.@Nullable Stored stored) {
        if (stored == null) {
            startAgain();
        } else if (!stored.status().digest().equals(transaction.digest())) {
            endWith(new Transaction.Failed(
                    Failure.IDEMPOTENCY_KEY_REUSED,
                    "the idempotency key was already used for a different transaction",
                    /* mayHaveActed= */ false));
        } else if (stored.status().state() == TransactionStatus.State.ENDED) {
            endWith(new Transaction.Decided(stored.status().outcomes(), /* isRepeated= */ true));
        } else if (stored.status().state() == TransactionStatus.State.OPEN
                || heartbeats.isStatusCovered(transaction.name())) {
            pollEarlierLater();
        } else {
            // The earlier request has committed, and no node is writing its values. Finish it here.
            heartbeat = heartbeats.forCoordinator(
                    transaction.name(), stored.status().attempt());
            finish(stored, stored.status().outcomes());
        }
    }

    @Override
    public void allLocked() {
        enter(JobState.READING);
        // The job holds all its locks while it waits for memory, so it waits only briefly, and keeps time to commit.
        locking.readLargeValues(node.nanosIn(Math.min(leftMillis() / 2, Sweep.TIMEOUT_MILLIS)));
    }

    @Override
    public void lockingFailed(Transaction.Outcome why) {
        abandon(why);
    }

    /** Computes the outcome and writes it to the status. That write is the commit. */
    @Override
    public void allValuesKnown() {
        LockedKeys.Result result = keys.decide(attempt);
        if (keys.droppedBucket(node.buckets()).orElse(null) instanceof String bucket) {
            abandon(Failures.dropped(bucket));
        } else if (result.status().valueBytes() > Transaction.MAX_BYTES) {
            abandon(Failures.tooLarge("writes"));
        } else if (!memory.tryResize(keys.memoryBytes(result.status().valueBytes()))) {
            // Small updates have made far larger values than were reserved.
            abandon(Failures.noMemory());
        } else {
            enter(JobState.COMMITTING);
            beyondDeadline.write(
                    statusKey,
                    attempt,
                    result.status(),
                    transaction.rememberedMillis(),
                    outcome -> commitEnded(result, outcome));
        }
    }

    private void commitEnded(LockedKeys.Result result, PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written written) {
            finish(
                    new TransactionStatus.Stored(
                            statusKey, written.dot(), written.time(), transaction.rememberedMillis(), result.status()),
                    result.outcomes());
        } else if (TransactionClient.isRefused(outcome, Failure.CONDITION_FAILED)) {
            // The status is no longer the open one. Either a recovery has aborted the attempt, or an earlier duplicate
            // of this very write has succeeded, and is no longer among the status key's recent requests. Only the
            // status can tell which.
            beyondDeadline.read(
                    statusKey, stored -> foundAfterConflict(stored, result.outcomes()), this::leaveToOwners);
        } else {
            // The commit has no definite outcome, and may still take effect. Dropping the locks now would lose its
            // writes, so they stay for the recovery.
            leaveToOwners(outcome);
        }
    }

    /**
     * The commit's condition has failed. If the status has this attempt's decision all the same, the job goes on.
     * Otherwise a recovery has aborted the attempt, and the job begins again with new locks.
     */
    private void foundAfterConflict(TransactionStatus.@Nullable Stored stored, List<PutOutcome> outcomes) {
        if (stored != null && stored.status().attempt().equals(attempt)) {
            finish(stored, outcomes);
        } else {
            drop(keys.drops(), () -> {});
            keys.forgetLocks();
            startAgain();
        }
    }

    private void finish(TransactionStatus.Stored stored, List<PutOutcome> outcomes) {
        enter(JobState.RELEASING);
        release(stored, outcomes);
    }

    /**
     * Writes the new values, which releases the locks. An ended status has nothing to write, because the transaction
     * only read, was refused, or was finished by another node. Then the locks are merely dropped.
     */
    private void release(TransactionStatus.Stored stored, List<PutOutcome> outcomes) {
        if (stored.status().state() == TransactionStatus.State.ENDED) {
            answer(new Transaction.Decided(outcomes));
            drop(keys.drops(), this::end);
        } else {
            beyondDeadline.release(
                    stored,
                    released,
                    keys::oldBytes,
                    () -> allReleased(stored, outcomes),
                    failed -> releaseFailed(stored, outcomes, failed));
        }
    }

    /** Answers only now: otherwise a read or a backup that begins after the answer could miss some of the writes. */
    private void allReleased(TransactionStatus.Stored stored, List<PutOutcome> outcomes) {
        beyondDeadline.end(stored, this::end, this::leaveToOwners);
        answer(new Transaction.Decided(outcomes));
    }

    private void releaseFailed(TransactionStatus.Stored stored, List<PutOutcome> outcomes, PutOutcome failed) {
        if (++releaseTries == node.knobs().of(MAX_RELEASE_TRIES)) {
            leaveToOwners(failed);
        } else {
            beyondDeadline.after(releasePauses.nextMillis(), () -> release(stored, outcomes));
        }
    }

    /** Gives up an attempt that has sent no decision. No other node can decide it. */
    private void abandon(Transaction.Outcome why) {
        enter(JobState.ABANDONING);
        answer(why);
        drop(keys.drops(), this::deleteStatus);
    }

    private void deleteStatus() {
        beyondDeadline.abort(statusKey, attempt, aborted -> end());
    }

    /** Drops locks without writing, and goes on even if that fails. The {@link Sweep} finds the locks that are left. */
    private void drop(List<TransactionStatus.Release> releases, Runnable then) {
        beyondDeadline.drop(releases, keys::oldBytes, then, failed -> then.run());
    }

    /** Gives up without knowing the outcome. The {@link Recovery} at the owners of the status settles it. */
    private void leaveToOwners(PutOutcome cause) {
        endWith(Failures.causedBy(cause, /* mayHaveActed= */ true));
    }

    /**
     * Called with each tick. If the commit or the releases outlast the deadline, tells the client that the outcome is
     * unknown. The job goes on.
     */
    void answerIfLate() {
        if (state.isDecided() && leftMillis() + GRACE_MILLIS <= 0) {
            answer(Failures.late("the transaction was still committing at the deadline", /* mayHaveActed= */ true));
        }
    }

    private void answer(Transaction.Outcome outcome) {
        if (!isAnswered) {
            isAnswered = true;
            listener.answered(this);
            client.accept(outcome);
        }
    }

    private void endWith(Transaction.Outcome outcome) {
        end();
        answer(outcome);
    }

    private void end() {
        enter(JobState.ENDED);
        stopHeartbeat();
        memory.release();
        listener.ended(this);
    }

    private void stopHeartbeat() {
        if (heartbeat != null) {
            heartbeat.stop();
        }
    }
}
