package dev.gramme.sim.history;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.deletion.DeleteCutoff;
import java.util.function.Predicate;

/** A background delete, as the client that began it has seen it. */
public final class BulkDeletion {
    /** By then each node has noticed, and its last single deletes have ended. */
    private static final long NOTICED_NANOS = 4_000_000_000L;

    /** An answer within this time is that of the first attempt. */
    private static final long FIRST_ATTEMPT_NANOS = 500_000_000L;

    private static final long SKEW_NANOS = DeleteCutoff.SKEW_MILLIS * 1_000_000L;

    private final String id;
    private final KeyRange range;
    private final int r;
    private final long invokedNanos;
    private long begunNanos = Long.MAX_VALUE;
    private boolean hasHeardAllMembers;
    private boolean done;
    private long cancelledNanos = Long.MAX_VALUE;
    private long healedNanos = Long.MAX_VALUE;
    private boolean isCancelledAtEnd = true;

    /** @param r the number of owners whose listings the delete merges */
    public BulkDeletion(String id, KeyRange range, int r, long invokedNanos) {
        this.id = id;
        this.range = range;
        this.r = r;
        this.invokedNanos = invokedNanos;
    }

    public String id() {
        return id;
    }

    public KeyRange range() {
        return range;
    }

    public int r() {
        return r;
    }

    /** Records that an attempt has got the dots of all members, and so has not waited out the clocks' skew. */
    public void heardAllMembers() {
        hasHeardAllMembers = true;
    }

    /** Records the first answer that the delete has begun. */
    public void begun(long nowNanos) {
        begunNanos = Math.min(begunNanos, nowNanos);
    }

    public boolean isBegun() {
        return begunNanos < Long.MAX_VALUE;
    }

    /** Records an answer that all keys are deleted. */
    public void done() {
        done = true;
    }

    public boolean isDone() {
        return done;
    }

    /** Records an answer that the delete is cancelled. */
    public void cancelled(long nowNanos) {
        cancelledNanos = Math.min(cancelledNanos, nowNanos);
    }

    public boolean isCancelled() {
        return cancelledNanos < Long.MAX_VALUE;
    }

    /** Records that for some seconds no fault has kept nodes from hearing that the delete is cancelled. */
    public void healed(long nowNanos) {
        healedNanos = nowNanos;
    }

    /** Records what a node says of the delete at the end of the simulation. */
    public void shownAtEnd(boolean isCancelled) {
        isCancelledAtEnd = isCancelled;
    }

    /** Returns whether the status of the cancellation was not yet fsynced at a crash, or several disks have lost it. */
    public boolean mayHaveLostItsCancellation(History history) {
        if (areCopiesLost(history.losses(), cancelledNanos)) {
            return true;
        }
        return isCancelled()
                && history.losses().maxUnsyncedNanos() > 0
                && history.losses()
                                .nodesWith(
                                        Losses.Kind.UNSYNCED_WRITES,
                                        cancelledNanos,
                                        cancelledNanos + history.losses().maxUnsyncedNanos())
                        > 0;
    }

    /** Returns whether the status of the delete was not yet fsynced at a crash, or several disks have lost it. */
    public boolean mayBeLost(History history) {
        if (areCopiesLost(history.losses(), invokedNanos)) {
            return true;
        }
        long window = history.losses().maxUnsyncedNanos();
        return window > 0
                && history.losses().nodesWith(Losses.Kind.UNSYNCED_WRITES, invokedNanos, begunNanos + window) > 0;
    }

    private static boolean areCopiesLost(Losses losses, long sinceNanos) {
        Predicate<Holdings> holders = Holdings.withAnyKey(key -> key.bucket().equals(BackgroundDelete.JOBS_BUCKET));
        return losses.nodesWith(Losses.Kind.SILENT, sinceNanos, Long.MAX_VALUE)
                >= losses.copiesAtRisk(holders, 2, sinceNanos, Long.MAX_VALUE);
    }

    /** Returns whether several disks were rolled back after the delete was requested, unwitnessed by some members. */
    public boolean mayBeRolledBack(History history) {
        return history.losses().rollbacks().nodesSince(invokedNanos) > 1;
    }

    public boolean isCancelledAtEnd() {
        return isCancelledAtEnd;
    }

    /** Returns whether a node may no longer delete anything for this delete at that time. */
    public boolean mustRestAt(long nanos) {
        return isCancelled() && nanos > Math.max(cancelledNanos, healedNanos) + NOTICED_NANOS;
    }

    /** Returns whether the client of this write knew that the delete had begun. */
    public boolean isBefore(Write write) {
        return !write.attempts().isEmpty()
                && write.attempts().stream().allMatch(attempt -> attempt.invokedNanos() > begunNanos);
    }

    /** Returns whether the write had ended when the client asked for the delete. */
    public boolean isAfter(Write write) {
        return write.attempts().stream()
                .allMatch(attempt -> attempt.outcome() != null && attempt.answeredNanos() < invokedNanos);
    }

    /**
     * Returns whether the delete can tell whether this version is older than itself: by its dot, or by its time. If the
     * answer was late, an earlier attempt may have begun the delete, when the version's node could not be reached.
     */
    public boolean canDate(VersionLedger.KnownVersion version, History history) {
        Write write = history.writes().get(version.write());
        long fromNanos = Math.min(invokedNanos, write.beganNanos());
        long toNanos = Math.max(begunNanos, version.atNanos());
        return !history.times().mayReorder(gapNanos(write) + (hasHeardAllMembers ? 0 : SKEW_NANOS), fromNanos, toNanos)
                || (begunNanos - invokedNanos < FIRST_ATTEMPT_NANOS
                        && history.ledger().isNodeKnown(version, invokedNanos, begunNanos));
    }

    public long invokedNanos() {
        return invokedNanos;
    }

    /** Returns the time between the write and the beginning of the delete; 0 if they overlap. */
    public long gapNanos(Write write) {
        return Math.max(0, Math.max(write.beganNanos() - begunNanos, invokedNanos - write.endedNanos()));
    }

    /** Returns a get that would have to see at least as much as this delete. */
    public Read asReadOf(Key key) {
        return new Read(id, key, null, r, true, invokedNanos, invokedNanos, 0, 0, null);
    }

    @Override
    public String toString() {
        return "the background delete " + id + " of " + range + ", asked for at " + History.seconds(invokedNanos);
    }
}
