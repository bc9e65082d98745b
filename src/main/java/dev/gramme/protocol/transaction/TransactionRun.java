package dev.gramme.protocol.transaction;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.FanOut;
import dev.gramme.protocol.strong.Decision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one request for a transaction, by the steps in the package's essay. The client's deadline limits the
 * steps before the decision. After that it only limits the answer, and the work goes on.
 *
 * <p>{@link RunState} lists the states and the transitions between them.
 */
final class TransactionRun implements TransactionQueue.Entry {
    /**
     * A step that has begun may end this long after the deadline. Cutting it off would leave its lock to the sweep, and
     * the transactions that wait for that key would then miss their deadlines too.
     */
    private static final int GRACE_MILLIS = 350;

    /** Between two looks at an earlier request that is still running, or at the free memory. */
    private static final int LOOK_MILLIS = 50;

    /** Then the owners take over. They may reach keys that this node can't. */
    private static final int MAX_RELEASE_TRIES = 3;

    /** Is told of a run's progress. */
    interface Listener {
        void answered(TransactionRun run);

        void ended(TransactionRun run);
    }

    private final Transaction transaction;
    private final LockedKeys keys;
    private final Key record;
    private final Transactions.Node node;
    private final Heartbeats heartbeats;
    private final Steps untilDeadline;
    private final Steps beyondDeadline;
    private final ValueMemory.Reservation memory;
    private final Listener listener;
    private final Consumer<Transaction.Outcome> client;
    private final long deadlineNanos;

    /** Locks wait for their turn by this time, in all attempts. */
    private final long beganTime;

    /** Used only for lookups. */
    private final Set<Dot> released = new HashSet<>();

    private final Backoff releasePauses = new Backoff(250, 1_000);
    private RunState state = RunState.QUEUED;
    private boolean isAnswered;
    private Dot attempt = Register.NEVER_WRITTEN;
    private Heartbeats.@Nullable Heartbeat heartbeat;
    private int releaseTries;

    TransactionRun(
            LockedKeys keys,
            Transactions.Node node,
            Heartbeats heartbeats,
            Steps steps,
            ValueMemory.Reservation memory,
            Listener listener,
            Consumer<Transaction.Outcome> client) {
        this.transaction = keys.transaction();
        this.keys = keys;
        this.record = TransactionRecord.keyOf(transaction.name());
        this.node = node;
        this.heartbeats = heartbeats;
        this.memory = memory;
        this.listener = listener;
        this.client = client;
        this.deadlineNanos = node.nanosIn(transaction.timeoutMillis());
        this.beganTime = HybridLogicalClock.firstOf(node.now().wallMillis());
        this.untilDeadline = steps.withTimeout(() -> leftMillis() + GRACE_MILLIS);
        this.beyondDeadline = steps.withTimeout(() -> Math.max(leftMillis(), RequestOptions.DEFAULT_TIMEOUT_MILLIS));
    }

    private void enter(RunState next) {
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
        endWith(new Transaction.Failed(Failure.OVERLOADED, why, false));
    }

    @Override
    public void start() {
        enter(RunState.OPENING);
        if (heartbeats.coverRecord(transaction.name())) {
            enter(RunState.AWAITING_EARLIER);
            untilDeadline.after(LOOK_MILLIS, this::look);
        } else {
            untilDeadline.write(record, null, TransactionRecord.open(transaction.digest()), 0, this::opened);
        }
    }

    private void startAgain() {
        stopHeartbeat();
        if (isLate()) {
            endWith(late("the transaction was aborted because it took too long", false));
        } else {
            start();
        }
    }

    private void opened(PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written written && !written.dot().equals(Decision.OUTDATED)) {
            enter(RunState.LOCKING);
            attempt = written.dot();
            heartbeat = heartbeats.forCoordinator(transaction.name(), attempt);
            lock(keys.next());
        } else if (outcome instanceof PutOutcome.Written || Steps.isRefused(outcome, Failure.CONDITION_FAILED)) {
            enter(RunState.AWAITING_EARLIER);
            look();
        } else {
            endWith(failure(outcome, false));
        }
    }

    /** Goes on from the record of another request with the same name, once nobody is at work on it. */
    private void look() {
        if (heartbeats.coverRecord(transaction.name())) {
            lookLater();
        } else {
            untilDeadline.read(record, this::foundEarlier, this::leaveToOwners);
        }
    }

    private void lookLater() {
        if (isLate()) {
            endWith(late("an earlier request with this idempotency key is still running", true));
        } else {
            untilDeadline.after(LOOK_MILLIS, this::look);
        }
    }

    private void foundEarlier(TransactionRecord.@Nullable Stored stored) {
        if (stored == null) {
            startAgain();
        } else if (!stored.record().digest().equals(transaction.digest())) {
            endWith(new Transaction.Failed(
                    Failure.IDEMPOTENCY_KEY_REUSED,
                    "the idempotency key was already used for a different transaction",
                    false));
        } else if (stored.record().state() == TransactionRecord.State.ENDED) {
            endWith(new Transaction.Decided(stored.record().outcomes(), true));
        } else if (stored.record().state() == TransactionRecord.State.OPEN
                || heartbeats.coverRecord(transaction.name())) {
            lookLater();
        } else {
            heartbeat = heartbeats.forCoordinator(
                    transaction.name(), stored.record().attempt());
            finish(stored, stored.record().outcomes());
        }
    }

    /** Locks the next keys. It may wait only for a single one, because then it holds no later key. */
    private void lock(List<Transaction.Operation> next) {
        // An older proposer does not tell the size of a value that it leaves out.
        boolean asksForValues =
                !node.view().nodesNotUnderstanding(Formats.LOCKED_SIZES).isEmpty();
        if (keys.readBytes() > Transaction.MAX_BYTES) {
            abandon(tooLarge("reads"));
        } else if (asksForValues && !tryReserve()) {
            abandon(noMemory());
        } else if (next.isEmpty()) {
            enter(RunState.READING);
            awaitMemory(node.nanosIn(Math.min(leftMillis() / 2, Sweep.PATIENCE_MILLIS)));
        } else if (isLate()) {
            abandon(late(next.getFirst().key() + " could not be locked before the deadline", false));
        } else {
            sendLocks(next, asksForValues);
        }
    }

    private void sendLocks(List<Transaction.Operation> next, boolean asksForValues) {
        Action lock = new Action.Lock(transaction.name(), attempt, next.size() == 1);
        SortedMap<Key, PutOutcome> outcomes = new TreeMap<>();
        for (Transaction.Operation operation : next) {
            Terms terms = new Terms(asksForValues && LockedKeys.needsValue(operation), null, null);
            untilDeadline.send(operation.key(), lock, terms, beganTime, outcome -> {
                outcomes.put(operation.key(), outcome);
                if (outcomes.size() == next.size()) {
                    locked(outcomes);
                }
            });
        }
    }

    private void locked(SortedMap<Key, PutOutcome> outcomes) {
        PutOutcome obstacle = null;
        List<TransactionRecord.Release> tooEarly = new ArrayList<>();
        for (Map.Entry<Key, PutOutcome> each : outcomes.entrySet()) {
            if (!(each.getValue() instanceof PutOutcome.Written lock)) {
                obstacle = obstacle == null || Steps.isRefused(obstacle, Failure.LOCKED) ? each.getValue() : obstacle;
            } else if (obstacle == null) {
                keys.locked(each.getKey(), lock);
            } else {
                tooEarly.add(TransactionRecord.Release.withoutWrite(each.getKey(), lock.dot()));
            }
        }
        if (obstacle == null) {
            lock(keys.next());
        } else if (Steps.isRefused(obstacle, Failure.LOCKED)) {
            // These releases must be certain: otherwise one could drop a lock that this attempt has taken again.
            untilDeadline.drop(tooEarly, keys::oldBytes, () -> lock(keys.next().subList(0, 1)), this::abandonAfter);
        } else {
            drop(tooEarly, () -> {});
            abandonAfter(obstacle);
        }
    }

    /** The wait is short, because those that hold the memory may be waiting for these locks. */
    private void awaitMemory(long untilNanos) {
        if (keys.unread().isEmpty() || tryReserve()) {
            readLargeValues();
        } else if (node.hasPassed(untilNanos)) {
            abandon(noMemory());
        } else {
            untilDeadline.after(LOOK_MILLIS, () -> awaitMemory(untilNanos));
        }
    }

    /** A value can only have changed since its lock if the attempt was aborted, and then its decision fails. */
    private void readLargeValues() {
        List<PutOutcome> failures = new ArrayList<>();
        FanOut.all(
                keys.unread(),
                keys::oldBytes,
                (key, ended) -> untilDeadline.readVersion(
                        key,
                        version -> {
                            keys.read(key, version);
                            ended.run();
                        },
                        failed -> {
                            failures.add(failed);
                            ended.run();
                        }),
                () -> failures.stream().findFirst().ifPresentOrElse(this::abandonAfter, this::decide));
    }

    private void decide() {
        LockedKeys.Result result = keys.decide(attempt);
        if (result.record().valueBytes() > Transaction.MAX_BYTES) {
            abandon(tooLarge("writes"));
        } else {
            enter(RunState.COMMITTING);
            beyondDeadline.write(
                    record,
                    attempt,
                    result.record(),
                    transaction.rememberedMillis(),
                    outcome -> commitEnded(result, outcome));
        }
    }

    private void commitEnded(LockedKeys.Result result, PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written written) {
            finish(
                    new TransactionRecord.Stored(
                            record, written.dot(), written.time(), transaction.rememberedMillis(), result.record()),
                    result.outcomes());
        } else if (Steps.isRefused(outcome, Failure.CONDITION_FAILED)) {
            // The record's key may have forgotten that an earlier copy of this write has succeeded.
            beyondDeadline.read(record, stored -> foundAfterRefusal(stored, result.outcomes()), this::leaveToOwners);
        } else {
            // The locks must stay, because the decision may still appear.
            leaveToOwners(outcome);
        }
    }

    private void foundAfterRefusal(TransactionRecord.@Nullable Stored stored, List<PutOutcome> outcomes) {
        if (stored != null && stored.record().attempt().equals(attempt)) {
            finish(stored, outcomes);
        } else {
            drop(keys.drops(), () -> {});
            keys.forgetLocks();
            startAgain();
        }
    }

    private void finish(TransactionRecord.Stored stored, List<PutOutcome> outcomes) {
        enter(RunState.RELEASING);
        release(stored, outcomes);
    }

    private void release(TransactionRecord.Stored stored, List<PutOutcome> outcomes) {
        if (stored.record().state() == TransactionRecord.State.ENDED) {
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

    /** An earlier answer would let a read or a backup that begins after it miss a part of the transaction. */
    private void allReleased(TransactionRecord.Stored stored, List<PutOutcome> outcomes) {
        beyondDeadline.end(stored, this::end, this::leaveToOwners);
        answer(new Transaction.Decided(outcomes));
    }

    private void releaseFailed(TransactionRecord.Stored stored, List<PutOutcome> outcomes, PutOutcome failed) {
        if (++releaseTries == MAX_RELEASE_TRIES) {
            leaveToOwners(failed);
        } else {
            beyondDeadline.after(releasePauses.nextMillis(), () -> release(stored, outcomes));
        }
    }

    private void abandonAfter(PutOutcome cause) {
        abandon(failure(cause, false));
    }

    /** Gives up an attempt that has sent no decision. No other node can decide it. */
    private void abandon(Transaction.Outcome why) {
        enter(RunState.ABANDONING);
        answer(why);
        drop(keys.drops(), () -> beyondDeadline.abort(record, attempt, aborted -> end()));
    }

    /** The sweep finds the locks that this misses. */
    private void drop(List<TransactionRecord.Release> releases, Runnable then) {
        beyondDeadline.drop(releases, keys::oldBytes, then, failed -> then.run());
    }

    private void leaveToOwners(PutOutcome cause) {
        endWith(failure(cause, true));
    }

    void answerIfLate() {
        if (state.isDecided() && leftMillis() + GRACE_MILLIS <= 0) {
            answer(late("the transaction was still committing at the deadline", true));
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
        enter(RunState.ENDED);
        stopHeartbeat();
        memory.release();
        listener.ended(this);
    }

    private void stopHeartbeat() {
        if (heartbeat != null) {
            heartbeat.stop();
        }
    }

    private static Transaction.Failed noMemory() {
        return new Transaction.Failed(
                Failure.OVERLOADED, "other transactions leave no memory for its values: try again later", false);
    }

    private static Transaction.Failed failure(PutOutcome cause, boolean mayHaveActed) {
        return cause instanceof PutOutcome.Failed failed
                ? new Transaction.Failed(failed.failure(), failed.detail(), mayHaveActed)
                : new Transaction.Failed(
                        Failure.UNAVAILABLE, ((PutOutcome.Indeterminate) cause).detail(), mayHaveActed);
    }

    private static Transaction.Failed late(String detail, boolean mayHaveActed) {
        return new Transaction.Failed(Failure.UNAVAILABLE, detail, mayHaveActed);
    }

    private static Transaction.TooLarge tooLarge(String verb) {
        return new Transaction.TooLarge(
                "the transaction " + verb + " more than " + Transaction.MAX_BYTES + " bytes of values");
    }
}
