package dev.gramme.protocol.strong;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.document.crdt.PlainDocument;
import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.item.ProposedItemWrite;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes what commands do to a strong key, and knows nothing of messages or votes. The proposer creates one from the
 * latest state, {@linkplain #carryOut carries out} the waiting commands in order, and asks the owners to accept the
 * resulting {@link #proposal}. The outcomes are true only once a majority has accepted it, and must not reach clients
 * before.
 *
 * <p>The state of a strong key has four parts:
 *
 * <ul>
 *   <li>its one current version, which may be a tombstone;
 *   <li>its {@link RecentRequests}, so that a retry does not act twice;
 *   <li>the lock of a transaction, if there is one;
 *   <li>its {@link UnsentChanges}, if the bucket has a history.
 * </ul>
 */
public final class StrongKeyMachine {
    /**
     * The dot in an outcome that can't name its version, as when a retry is answered after its write was replaced. It
     * has nothing to do with fences.
     */
    public static final Dot OUTDATED = new Dot(1, 1);

    /** Bounds the CPU time of a round, and the size of its answers. */
    private static final int MAX_ITEM_BYTES = 1 << 20;

    private static final PutOutcome LOCKED = new PutOutcome.Failed(Failure.LOCKED, "a transaction holds the key");

    private final Outcomes outcomes;
    private final Supplier<Dot> dots;
    private final RetryWindow window;
    private final long wallMillis;
    private final UnsentChanges unsent;
    private RecentRequests requests;
    /**
     * The ballot at which {@link #current} was accepted. If a backup has a higher one, {@link #restore} knows that the
     * backup's version has not lost against {@code current}. Any other command sets this to null: its client is about
     * to rely on {@code current}, so a higher ballot alone must no longer win.
     */
    private @Nullable Ballot accepted;

    private Version current;
    private @Nullable KeyLock lock;

    /** The bytes of DynamoDB items and locked values that the commands so far have processed. */
    private long itemBytes;

    /**
     * @param latest the state with the highest ballot among more than half of the owners
     * @param votes how many owners must accept the result
     * @param dots mints the dots of new versions
     */
    public StrongKeyMachine(
            VersionSet latest,
            BucketProperties bucket,
            NodeId proposer,
            int votes,
            Supplier<Dot> dots,
            RetryWindow window,
            long wallMillis) {
        this.window = window;
        this.outcomes = new Outcomes(proposer, votes);
        this.dots = dots;
        this.wallMillis = wallMillis;
        this.requests = new RecentRequests(Register.of(latest).requests(), window, wallMillis);
        this.accepted = Register.of(latest).accepted();
        this.current = versionOf(latest);
        this.lock = Register.of(latest).lock();
        this.unsent = new UnsentChanges(latest, bucket);
        if (latest.register() != null && Register.hasPlainValue(latest)) {
            // The key's value was written by a node that took the bucket for a plain one, and this proposal adopts it.
            // A history must show that write like any other, so record it as a change from no value. A state without a
            // register comes from onLockedValue, and has nothing to adopt.
            Version unordered = current;
            current = versionOf(VersionSet.EMPTY);
            change(unordered, /* isExpiry= */ false);
        }
        deleteIfExpired();
    }

    /**
     * Returns a machine by which a transaction computes what a command does to a key that it has locked. Nothing is
     * proposed, so no votes are counted. Nor does the value expire: the key's proposer has decided that when it granted
     * the lock.
     *
     * @param lock the dot of the lock, which becomes that of the new version
     */
    public static StrongKeyMachine onLockedValue(Version value, BucketProperties bucket, NodeId coordinator, Dot lock) {
        int noVotes = 0;
        long beforeAnyExpiry = 0;
        return new StrongKeyMachine(
                Register.alone(value), bucket, coordinator, noVotes, () -> lock, RetryWindow.DEFAULT, beforeAnyExpiry);
    }

    /**
     * From now on an expired value is gone for all nodes, whatever their clocks say. A locked value stays, because its
     * transaction has read it and may yet commit.
     */
    private void deleteIfExpired() {
        if (lock == null && current.content().isExpired(wallMillis)) {
            long time = Math.max(HybridLogicalClock.firstOf(wallMillis), current.time() + 1);
            change(new Version(dots.get(), time, RestoredVersions.tombstoneOf(current)), /* isExpiry= */ true);
        }
    }

    /** Returns the only version of a strong key. Of several from before the bucket was strong, the latest counts. */
    public static Version versionOf(VersionSet state) {
        if (state.isEmpty()) {
            return new Version(Register.NEVER_WRITTEN, /* time= */ 0, Content.delete());
        }

        VersionSet resolved = DocumentState.resolve(state, ConflictPolicy.STRONG);
        return Objects.requireNonNullElse(
                resolved.latestValue(), resolved.siblings().getLast());
    }

    /** Returns the times, in milliseconds, of the requests whose returned values a state keeps for retries. */
    public static LongStream timesOfResults(VersionSet state, RetryWindow window) {
        byte[] requests = Register.of(state).requests().array();
        int rows = RecentAnswers.rowsIn(requests);
        return rows == 0 ? LongStream.empty() : new RecentAnswers(requests, rows, window).timesOfValues();
    }

    /** Returns the state after all commands so far. */
    public VersionSet proposal(Ballot ballot) {
        return Register.proposed(ballot, current, requests.encode(), lock, unsent.encode());
    }

    /**
     * Applies one command to the state, and returns its outcome. Every success is a {@code Written}, even that of a
     * read or a lock.
     */
    public PutOutcome carryOut(KeyCommand command) {
        return carryOut(command, wallMillis, new ProposedAnswers(), Knobs.USUAL);
    }

    /**
     * Applies a command, unless it is a write that the key may have applied and forgotten.
     *
     * @param dateMillis no duplicate of the command was carried out before this time. A date far in the future proves
     *     nothing, and counts as old
     * @param proposed receives the command's answer, and has those of its earlier proposals
     */
    PutOutcome carryOut(KeyCommand command, long dateMillis, ProposedAnswers proposed, Knobs knobs) {
        // An earlier command of this proposal may have waited for longer than its value's time to live.
        deleteIfExpired();
        return switch (command) {
            case GetCommand get -> read();
            case PutCommand put -> apply(put, dateMillis, proposed, knobs);
        };
    }

    private PutOutcome read() {
        accepted = null;
        return outcomes.written(current, /* returnsValue= */ true);
    }

    private PutOutcome apply(PutCommand command, long dateMillis, ProposedAnswers proposed, Knobs knobs) {
        if (requests.mayHaveForgotten(Math.abs(wallMillis - dateMillis))
                && !isSafeWhenLate(command)
                && requests.find(command, proposed) == null) {
            return new PutOutcome.Indeterminate(
                    0,
                    outcomes.votes(),
                    "the write has waited for so long that its key can't tell whether it was applied");
        }
        if (!(command.action() instanceof Action.Restore)) {
            accepted = null;
        }
        return switch (command.action()) {
            case Action.Put put -> writeOnce(command, proposed, () -> put(put, command, proposed));
            case Action.Patch patch -> writeOnce(command, proposed, () -> patch(patch, command, proposed));
            case Action.ItemChange change -> writeOnce(command, proposed, () -> changeItem(change, command, proposed));
            case Action.Restore restore
            when command.key().bucket().equals(Catalogue.TRANSACTIONS) ->
                restoreTransaction(versionOf(restore.state()));
            case Action.Restore restore -> restore(restore);
            case Action.Lock asked -> lock(asked, knobs);
            case Action.Release release -> release(release, command.requestTime());
            case Action.Trim trim -> trim(trim);
        };
    }

    /**
     * Whether a command may be applied although it is so old that the key may have forgotten an earlier duplicate of
     * it. Locks, releases, trims and restores are safe to repeat. A background delete may look old only because it is
     * backdated. If the version that it deletes is still the current one, no duplicate of it has acted.
     */
    private boolean isSafeWhenLate(PutCommand command) {
        if (command.action() instanceof Action.Put put && put.content().tombstone()) {
            return hasValue()
                    && command.mode().equals(Preconditions.NONE)
                    && command.seen().covers(current.dot());
        }
        return command.action() instanceof Action.Repeatable;
    }

    /** Whether further commands should wait for the next round. */
    boolean isFull() {
        return itemBytes >= MAX_ITEM_BYTES;
    }

    /**
     * Locks the key for an attempt of a transaction, or repeats the answer if that attempt holds it already. The
     * outcome has the dot of the lock, and the current version as an encoded {@link LockedValue}.
     */
    private PutOutcome lock(Action.Lock asked, Knobs knobs) {
        // The release that writes the value must not fail, so a key without room for further changes refuses the lock.
        if (lock == null && unsent.isFull(current)) {
            return PutOutcome.UNSENT_CHANGES_FULL;
        } else if (lock == null) {
            lock = new KeyLock(asked.transaction(), asked.attempt(), dots.get());
        } else if (!lock.attempt().equals(asked.attempt())) {
            return LOCKED;
        }
        Content returnedValue = LockedValue.encode(current, knobs);
        itemBytes += returnedValue.value().size();
        return outcomes.written(new Version(lock.dot(), current.time(), returnedValue), /* returnsValue= */ true);
    }

    /** Drops the lock, and writes the new value if there is one. A release of any other lock does nothing. */
    private PutOutcome release(Action.Release release, long time) {
        if (lock != null && lock.dot().equals(release.lock())) {
            lock = null;
            if (release.content() != null) {
                replace(release.lock(), release.content(), time);
                requests.committed(current.time());
            }
            deleteIfExpired();
        }
        return outcomes.written(current, /* returnsValue= */ false);
    }

    /**
     * Whether so many unsent changes have piled up that writes should wait until the change stream has published some.
     */
    boolean isCrowded(Knobs knobs) {
        return unsent.isCrowded(current, wallMillis, knobs);
    }

    /** Drops the unsent changes that a publisher has published, or shows it the oldest ones. */
    private PutOutcome trim(Action.Trim trim) {
        if (trim.last() instanceof Dot last) {
            unsent.trim(last);
            if (trim.equals(Action.Trim.OLD_RESULTS)) {
                requests.dropOldAnswers();
            }
            return outcomes.written(current, /* returnsValue= */ false);
        }
        return outcomes.withResult(unsent.oldest(current, trim.maxBytes()).encode(), current.time());
    }

    /** Replaces the current version by that of a backup, if {@link RestoredVersions} finds that one to be later. */
    private PutOutcome restore(Action.Restore restore) {
        if (lock != null) {
            return LOCKED;
        }
        if (unsent.isFull(current)) {
            return PutOutcome.UNSENT_CHANGES_FULL;
        }
        try {
            unsent.checkSize(versionOf(restore.state()).content());
        } catch (RefusedChangeException e) {
            return new PutOutcome.Failed(e.failure(), String.valueOf(e.getMessage()));
        }
        Register backedUp = Register.of(restore.state());
        boolean hasHigherBallot = accepted != null && backedUp.accepted().isAbove(accepted);
        boolean isSuccessor =
                hasHigherBallot || RestoredVersions.follows(restore.state(), current, requests.encode(), window);
        if (RestoredVersions.replaces(restore, current, isSuccessor, wallMillis)) {
            change(RestoredVersions.restored(versionOf(restore.state()), current), /* isExpiry= */ false);
            RecentRequests restored = new RecentRequests(backedUp.requests(), window, wallMillis);
            if (hasHigherBallot && !restore.isForeign()) {
                // The backup has a later state of this very register. Requests that only the current state remembers
                // were then in a proposal that lost. Keeping them would make their retries report a success without
                // acting, so forget them.
                requests = restored;
                accepted = backedUp.accepted();
            } else {
                requests.addAll(restored);
            }
            deleteIfExpired();
        }
        return outcomes.written(current, /* returnsValue= */ false);
    }

    /**
     * Restores an ended transaction status. It replaces a tombstone of any age, because that only says that one attempt
     * was aborted. If the key has a transaction status without an expiry, an attempt is still running and must end
     * first, so the outcome is {@link #LOCKED}.
     */
    private PutOutcome restoreTransaction(Version ended) {
        if (!hasValue()) {
            change(RestoredVersions.restored(ended, current), /* isExpiry= */ false);
        }
        return hasValue() && current.content().expiresMillis() == 0
                ? LOCKED
                : outcomes.written(current, /* returnsValue= */ false);
    }

    /** Runs {@code write} if the command's conditions hold, unless an earlier attempt has decided its outcome. */
    private PutOutcome writeOnce(PutCommand command, ProposedAnswers proposed, Supplier<PutOutcome> write) {
        Preconditions preconditions = command.preconditions();
        RecentRequests.Earlier earlier = requests.find(command, proposed);
        if (earlier != null) {
            RepeatedWrite repeated = new RepeatedWrite(command, earlier, current, outcomes);
            itemBytes += repeated.itemBytes();
            return repeated.outcome();
        }
        if (lock != null) {
            return LOCKED;
        }
        if (unsent.isFull(current)) {
            return PutOutcome.UNSENT_CHANGES_FULL;
        }
        if (requests.isFull()) {
            return new PutOutcome.Failed(
                    Failure.OVERLOADED,
                    command.key() + " has taken " + RecentRequests.MAX_REQUESTS + " requests within "
                            + window.strongSeconds()
                            + " seconds, which is the limit: spread them over several keys");
        }
        Optional<Rejection> rejection = preconditions.rejection(current, command.seen());
        if (rejection.isPresent()) {
            return refuse(
                    command,
                    proposed,
                    new RefusedChangeException(
                            Failure.CONDITION_FAILED, rejection.get().reason()));
        }
        try {
            return write.get();
        } catch (RefusedChangeException e) {
            return refuse(command, proposed, e);
        }
    }

    private PutOutcome put(Action.Put put, PutCommand command, ProposedAnswers proposed) {
        replace(put.content(), command.requestTime());
        return done(command, proposed);
    }

    private PutOutcome done(PutCommand command, ProposedAnswers proposed) {
        Bytes answer = RepeatedWrite.answerOf(command, current.content());
        proposed.add(answer);
        requests.add(command, RecentRequests.Result.DONE, answer, RepeatedWrite.keptOf(answer, command));
        return outcomes.written(current, command.preconditions().returnsValue());
    }

    private PutOutcome changeItem(Action.ItemChange change, PutCommand command, ProposedAnswers proposed) {
        itemBytes += change.write().size() + current.content().value().size();
        ProposedItemWrite applied = ProposedItemWrite.of(change, current.content());
        replace(applied.content(), command.requestTime());
        Bytes answer = ProposedItemWrite.returnsItem(change) ? applied.result() : Bytes.EMPTY;
        proposed.add(answer);
        requests.add(command, RecentRequests.Result.DONE, answer, applied.isWorthRemembering() ? answer : Bytes.EMPTY);
        return outcomes.withResult(applied.result(), current.time());
    }

    private boolean hasValue() {
        return !current.content().tombstone();
    }

    /** Applies a PATCH. A renewal only extends an existing expiry, and keeps the version's dot and so its ETag. */
    private PutOutcome patch(Action.Patch asked, PutCommand command, ProposedAnswers proposed) {
        if (!PlainDocument.isRenewal(asked)) {
            replace(
                    PlainDocument.patched(
                            hasValue() ? current.content() : null,
                            asked,
                            command.options().ttlSeconds() != TimeToLive.BUCKET_DEFAULT),
                    command.requestTime());
        } else if (hasValue() && current.content().expiresMillis() != 0) {
            Invariants.check(lock == null, "no write renews a locked value");
            unsent.checkSize(current.content());
            long expires = Math.max(current.content().expiresMillis(), asked.expiresMillis());
            change(
                    new Version(current.dot(), current.time(), current.content().withExpiry(expires)),
                    /* isExpiry= */ false);
        }
        return done(command, proposed);
    }

    private void replace(Content content, long time) {
        unsent.checkSize(content);
        replace(dots.get(), content, time);
    }

    /** Every write comes through here, also those of transactions. */
    private void replace(Dot dot, Content content, long time) {
        Invariants.check(lock == null, "no write replaces a locked value");
        change(new Version(dot, Math.max(time, current.time() + 1), content), ItemExpiry.isBy(content));
    }

    /**
     * Makes {@code next} the current version. If the bucket has a history, it also records the change, unless nothing
     * has changed or one tombstone replaces another.
     */
    private void change(Version next, boolean isExpiry) {
        if (unsent.areKept()
                && !next.equals(current)
                && (hasValue() || !next.content().tombstone())) {
            unsent.add(new ValueChange(dots.get(), wallMillis, isExpiry, current, next));
        }
        current = next;
    }

    /**
     * Remembers the refusal. Another owner may still have a duplicate of the request, which must not succeed after the
     * client was told that it has failed.
     */
    private PutOutcome refuse(PutCommand command, ProposedAnswers proposed, RefusedChangeException why) {
        boolean isCondition = why.failure() == Failure.CONDITION_FAILED;
        String detail = String.valueOf(why.getMessage());
        Bytes answer = command.action() instanceof Action.ItemChange ? Bytes.utf8(detail) : Bytes.EMPTY;
        proposed.add(answer);
        requests.add(
                command,
                isCondition ? RecentRequests.Result.CONDITION_FAILED : RecentRequests.Result.CHANGE_REFUSED,
                answer,
                answer);
        if (!hasValue()) {
            // The key has no value, so the refusal is remembered with a tombstone. If that is old, a purge could soon
            // remove both, and a late duplicate of the request could succeed. So date the tombstone to now.
            current = new Version(
                    current.dot(),
                    Math.max(current.time(), HybridLogicalClock.firstOf(wallMillis)),
                    RestoredVersions.tombstoneOf(current));
        }
        return new PutOutcome.Failed(why.failure(), detail);
    }

    /** Returns the outcome of a read that has found more than half of the owners with this state. */
    public static PutOutcome found(VersionSet settled, NodeId reader, int votes) {
        return new Outcomes(reader, votes).written(versionOf(settled), /* returnsValue= */ true);
    }

    /** Returns the outcome of such a read of the unsent changes. */
    static PutOutcome found(UnsentChanges.Oldest oldest, NodeId reader, int votes) {
        return new Outcomes(reader, votes).withResult(oldest.encode(), /* time= */ 0);
    }
}
