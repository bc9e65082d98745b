package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Terms;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.strong.Decision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Coordinates one request for a transaction, by the steps in the package's essay. */
final class TransactionRun {
    /** Bounds the values that arrive before their size is checked. */
    private static final int LOCKS_AT_ONCE = 25;

    /** The same at first, and while the values are large. */
    private static final int FEW_LOCKS = 4;

    private static final int LARGE_BYTES = 64 << 10;

    /** Between two looks at the record of an earlier request that is still running. */
    private static final int LOOK_MILLIS = 50;

    /** A lock, and the state that its key keeps until the release. */
    private record Held(Dot lock, VersionSet state) {}

    private final Transaction transaction;
    private final Key record;
    private final Catalogue buckets;
    private final NodeId self;
    private final Steps steps;

    /** Is told the size of the values that this run holds, and says whether the node has room for them. */
    private final LongPredicate hasRoom;

    private final Consumer<Transaction.Outcome> done;

    /** Locks wait for their turn by this time, in all attempts. */
    private final long beganTime;

    private final List<Transaction.Operation> inKeyOrder;

    /** The locks of the present attempt: always those of the first keys. */
    private final SequencedMap<Key, Held> held = new LinkedHashMap<>();

    private Dot attempt = Register.NEVER_WRITTEN;

    TransactionRun(
            Transaction transaction,
            Catalogue buckets,
            NodeId self,
            Steps steps,
            LongPredicate hasRoom,
            Now now,
            Consumer<Transaction.Outcome> done) {
        this.transaction = transaction;
        this.record = TransactionRecord.keyOf(transaction.name());
        this.buckets = buckets;
        this.self = self;
        this.steps = steps;
        this.hasRoom = hasRoom;
        this.done = done;
        this.beganTime = HybridLogicalClock.firstOf(now.wallMillis());
        this.inKeyOrder = transaction.operations().stream()
                .sorted(Comparator.comparing(Transaction.Operation::key))
                .toList();
    }

    void open() {
        if (steps.isLate()) {
            done.accept(late("the transaction was aborted because it took too long", false));
            return;
        }
        steps.write(record, null, TransactionRecord.open(transaction.digest()), 0, outcome -> {
            if (outcome instanceof PutOutcome.Written written && !written.dot().equals(Decision.OUTDATED)) {
                attempt = written.dot();
                lock(LOCKS_AT_ONCE);
            } else if (outcome instanceof PutOutcome.Written || Steps.isRefused(outcome, Failure.CONDITION_FAILED)) {
                look();
            } else {
                fail(outcome, false);
            }
        });
    }

    /** Goes on from the record of another request with the same name. */
    private void look() {
        steps.read(
                record,
                stored -> {
                    if (stored == null) {
                        open();
                    } else if (!stored.record().digest().equals(transaction.digest())) {
                        done.accept(new Transaction.Failed(
                                Failure.IDEMPOTENCY_KEY_REUSED,
                                "the idempotency key was already used for a different transaction",
                                false));
                    } else if (stored.record().state() != TransactionRecord.State.OPEN) {
                        finish(stored, stored.record().outcomes());
                    } else if (steps.isLate()) {
                        done.accept(late("an earlier request with this idempotency key is still running", true));
                    } else {
                        steps.after(LOOK_MILLIS, this::look);
                    }
                },
                failed -> fail(failed, true));
    }

    /** Locks the next keys. It may wait only for a single one, because then it holds no later key. */
    private void lock(int atOnce) {
        long bytes = held.values().stream()
                .mapToLong(
                        each -> Decision.versionOf(each.state).content().value().size())
                .sum();
        int most = Math.min(atOnce, bytes < (long) LARGE_BYTES * held.size() ? LOCKS_AT_ONCE : FEW_LOCKS);
        List<Transaction.Operation> next =
                inKeyOrder.subList(held.size(), Math.min(inKeyOrder.size(), held.size() + most));
        if (bytes > Transaction.MAX_BYTES) {
            abandon(tooLarge("reads"));
        } else if (bytes > LARGE_BYTES && !hasRoom.test(bytes)) {
            abandon(new Transaction.Failed(
                    Failure.OVERLOADED, "other transactions leave no memory for its values", false));
        } else if (next.isEmpty()) {
            decide();
        } else if (steps.isLate()) {
            abandon(late(next.getFirst().key() + " could not be locked before the deadline", false));
        } else {
            Action lock = new Action.Lock(transaction.name(), attempt, next.size() == 1);
            steps.all(
                    next,
                    (operation, then) -> {
                        Terms terms = new Terms(!(operation.command().action() instanceof Action.Put), null, null);
                        steps.send(operation.key(), lock, terms, beganTime, then);
                    },
                    outcomes -> locked(next, outcomes));
        }
    }

    private void locked(List<Transaction.Operation> asked, List<PutOutcome> outcomes) {
        PutOutcome obstacle = null;
        List<TransactionRecord.Release> tooEarly = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            Key key = asked.get(i).key();
            if (!(outcomes.get(i) instanceof PutOutcome.Written lock)) {
                obstacle = obstacle == null || Steps.isRefused(obstacle, Failure.LOCKED) ? outcomes.get(i) : obstacle;
            } else if (obstacle == null) {
                held.put(
                        key,
                        new Held(
                                lock.dot(),
                                StateCodec.decode(
                                        Objects.requireNonNull(lock.shown()).value())));
            } else {
                tooEarly.add(TransactionRecord.Release.withoutWrite(key, lock.dot()));
            }
        }
        if (obstacle == null) {
            lock(LOCKS_AT_ONCE);
        } else if (Steps.isRefused(obstacle, Failure.LOCKED)) {
            // These releases must be certain: otherwise one could drop a lock that this attempt has taken again.
            steps.release(tooEarly, () -> lock(1), failed -> abandon(failure(failed, false)));
        } else {
            drop(tooEarly);
            abandon(failure(obstacle, false));
        }
    }

    /** Carries out each command on the value that its key has, as the key's proposer would. */
    private void decide() {
        List<PutOutcome> outcomes = new ArrayList<>();
        List<TransactionRecord.Release> writes = new ArrayList<>();
        long bytes = 0;
        for (Transaction.Operation operation : transaction.operations()) {
            Held key = Objects.requireNonNull(held.get(operation.key()));
            BucketProperties bucket = bucketOf(operation.key(), buckets);
            // The proposer has decided that the value has not expired, so no time is given.
            Decision decision = new Decision(key.state, bucket, self, 0, key::lock, 0);
            outcomes.add(decision.carryOut(operation.command()));
            Content after = Decision.versionOf(decision.proposal(Ballot.NONE)).content();
            writes.add(new TransactionRecord.Release(
                    operation.key(), new Action.Release(key.lock, operation.writes() ? after : null)));
            bytes += operation.writes() ? after.value().size() : 0;
        }
        boolean commits = new Transaction.Decided(outcomes).isCommitted();
        if (commits && bytes > Transaction.MAX_BYTES) {
            abandon(tooLarge("writes"));
        } else {
            commit(
                    TransactionRecord.decided(
                            transaction.digest(),
                            attempt,
                            transaction.mayBeRepeated() ? outcomes : List.of(),
                            commits ? writes : List.of()),
                    outcomes);
        }
    }

    /** The bucket of a table that was deleted meanwhile may be forgotten. */
    static BucketProperties bucketOf(Key key, Catalogue buckets) {
        return buckets.getOrDefault(key.bucket(), BucketProperties.defaults(key.bucket(), 1));
    }

    private void commit(TransactionRecord decided, List<PutOutcome> outcomes) {
        steps.write(record, attempt, decided, transaction.rememberedMillis(), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                finishOwn(
                        new TransactionRecord.Stored(
                                record, written.dot(), written.time(), transaction.rememberedMillis(), decided),
                        outcomes);
            } else if (!Steps.isRefused(outcome, Failure.CONDITION_FAILED)) {
                // The locks must stay, because the decision may still appear.
                fail(outcome, true);
            } else {
                // The record's key may have forgotten that an earlier copy of this write has succeeded.
                steps.read(
                        record,
                        stored -> {
                            if (stored != null && stored.record().attempt().equals(attempt)) {
                                finishOwn(stored, outcomes);
                            } else {
                                dropAll();
                                open();
                            }
                        },
                        failed -> fail(failed, true));
            }
        });
    }

    private void finishOwn(TransactionRecord.Stored stored, List<PutOutcome> outcomes) {
        if (stored.record().state() == TransactionRecord.State.ENDED) {
            dropAll();
        }
        finish(stored, outcomes);
    }

    /** An earlier answer would let a read or a backup that begins after it miss a part of the transaction. */
    private void finish(TransactionRecord.Stored stored, List<PutOutcome> outcomes) {
        steps.finish(stored, () -> done.accept(new Transaction.Decided(outcomes)), failed -> fail(failed, true));
    }

    /** Gives up an attempt that has sent no decision. No other node can decide it. */
    private void abandon(Transaction.Outcome why) {
        dropAll();
        steps.afterwards().abort(record, attempt, aborted -> {});
        done.accept(why);
    }

    private void dropAll() {
        drop(held.entrySet().stream()
                .map(each -> TransactionRecord.Release.withoutWrite(each.getKey(), each.getValue().lock))
                .toList());
        held.clear();
    }

    /** The sweep drops the locks that this misses. */
    private void drop(List<TransactionRecord.Release> releases) {
        steps.afterwards().release(releases, () -> {}, failed -> {});
    }

    private void fail(PutOutcome cause, boolean mayHaveActed) {
        done.accept(failure(cause, mayHaveActed));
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
