package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a background delete removes no value whose client began to write it after the delete had begun. It looks
 * at the versions that each single delete replaces. In a last-write-wins bucket, the delete must also be earlier than
 * such a value. If clocks differ, this does not hold for values of nodes that were killed, joined later, or could not
 * be reached at the beginning.
 */
public final class BulkDeletesSpareLaterWrites implements Checker {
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
            if (delete.seen().versions().get(known.number())
                    && bulk.canDate(known, history)
                    && !wasReplaced(known, delete, history)) {
                found.add(bulk + " has deleted " + known + ", which was written later");
            } else if (Bucket.isLastWriteWins(write.key())
                    && history.clocksAgree()
                    && isBeaten(known, delete, history)) {
                found.add(bulk + " hides " + known + ", which was written later");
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
