package dev.gramme.sim.checks.history;

import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a background delete removes no value whose client began to write it after the delete had begun. It looks
 * at the versions that each single delete replaces. In a last-write-wins bucket, the delete must also be earlier than
 * such a value. Clocks decide that, and also date the values of nodes that restarted, joined later, or could not be
 * reached at the beginning.
 */
public final class BulkDeletesSpareLaterWrites implements Checker {
    /** A coordinator that is this far behind takes a backdated tombstone for prompt, and dates it anew. */
    private static final long BACKDATED_NANOS = 750 * Timeline.MILLI;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (BulkDeletion bulk : history.bulkDeletions()) {
            for (Write delete : history.writes()) {
                if (delete.delete() && delete.client().equals(bulk.id())) {
                    check(bulk, delete, history, found);
                }
            }
        }
        return found;
    }

    private static void check(BulkDeletion bulk, Write delete, History history, List<String> found) {
        for (VersionLedger.KnownVersion known : history.ledger().all()) {
            Write write = history.writes().get(known.write());
            if (!write.key().equals(delete.key()) || write.delete() || !bulk.isBefore(write)) {
                continue;
            }
            boolean isDeleted = delete.seen().versions().get(known.number()) && !wasReplaced(known, delete, history);
            boolean isHidden = Bucket.isLastWriteWins(write.key()) && isBeaten(known, delete, history);
            long gapNanos = Math.min(bulk.gapNanos(write), BACKDATED_NANOS);
            long untilNanos = Math.max(known.atNanos(), delete.endedNanos());
            boolean isByClocks = isDeleted
                    ? !bulk.canDate(known, history)
                    : isHidden && history.times().mayReorder(gapNanos, bulk.invokedNanos(), untilNanos);
            if (history.tally().judges(BulkDeletesSpareLaterWrites.class, isByClocks ? Excuse.ORDERED_BY_CLOCKS : null)
                    && (isDeleted || isHidden)) {
                found.add(bulk + (isDeleted ? " has deleted " : " hides ") + known + ", which was written later");
            }
        }
    }

    /** Whether the delete covers a value that had replaced this one. Then that value is the one to judge. */
    private static boolean wasReplaced(VersionLedger.KnownVersion known, Write delete, History history) {
        for (VersionLedger.KnownVersion other : history.ledger().all()) {
            Write write = history.writes().get(other.write());
            boolean replaces = write.seen().versions().get(known.number())
                    || (Bucket.isLastWriteWins(known.key()) && other.version().isLaterThan(known.version()));
            if (replaces
                    && !write.delete()
                    && other.key().equals(known.key())
                    && delete.seen().versions().get(other.number())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isBeaten(VersionLedger.KnownVersion known, Write delete, History history) {
        for (VersionLedger.KnownVersion other : history.ledger().all()) {
            if (other.write() == delete.number() && other.version().isLaterThan(known.version())) {
                return true;
            }
        }
        return false;
    }
}
