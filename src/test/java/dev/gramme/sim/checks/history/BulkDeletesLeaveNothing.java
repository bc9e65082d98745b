package dev.gramme.sim.checks.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Dot;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.VersionLedger.KnownVersion;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that nothing is left of what a background delete had to delete, once it says that it is done: of each value
 * that a strict read at its beginning would have found. Values that expire are left out. So are those of nodes that
 * restarted or could not be reached, if the nodes' times were too far apart to date them. A delete may also be lost
 * when several disks are rolled back without a witness.
 *
 * <p>A retried write may have a second version, which only a cut-off node held when the keys were listed. That one is
 * excused if the key had forgotten the write when it arrived, as in {@link SiblingsAreConcurrent}.
 */
public final class BulkDeletesLeaveNothing implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (BulkDeletion bulk : history.bulkDeletions()) {
            for (FinalState finalState : finalStates) {
                if (bulk.isDone() && bulk.range().contains(finalState.key())) {
                    history.tally().judged(getClass(), deletedValues(bulk, finalState, history));
                    check(bulk, finalState, history, found);
                }
            }
        }
        return found;
    }

    private static void check(BulkDeletion bulk, FinalState finalState, History history, List<String> found) {
        finalState.merged().values().forEach(value -> {
            Write write = history.writeOf(value);
            if (mustDelete(bulk, write, history)
                    && history.tally().judges(BulkDeletesLeaveNothing.class, excuse(bulk, value.dot(), history))) {
                found.add(bulk + " is done, and has left " + history.ledger().require(value.dot()) + ": "
                        + finalState.describe(history));
            }
        });
    }

    private static @Nullable Excuse excuse(BulkDeletion bulk, Dot left, History history) {
        if (bulk.mayBeRolledBack(history)) {
            return Excuse.COPIES_LOST;
        }
        KnownVersion known = history.ledger().require(left);
        return bulk.canDate(known, history) ? excuseForDuplicate(bulk, known, history) : Excuse.ORDERED_BY_CLOCKS;
    }

    /** Returns why a version that the listing could miss may outlast a replaced version of its write; else null. */
    private static @Nullable Excuse excuseForDuplicate(BulkDeletion bulk, KnownVersion left, History history) {
        VersionLedger ledger = history.ledger();
        Write write = history.writes().get(left.write());
        boolean hadToBeListed = write.attempts().stream()
                .anyMatch(attempt -> attempt.outcome() instanceof PutOutcome.Written written
                        && written.dot().equals(left.version().dot())
                        && attempt.strict()
                        && history.quorumsMeet(attempt, bulk.asReadOf(left.key())));
        if (hadToBeListed) {
            return null;
        }
        return history.writes().stream()
                .filter(later -> !ledger.ofWrite(later.number()).isEmpty())
                .map(Write::seen)
                .filter(seen -> !seen.versions().get(left.number())
                        && ledger.ofWrite(left.write()).stream()
                                .anyMatch(twin -> seen.versions().get(twin.number())))
                .flatMap(seen -> Stream.ofNullable(ledger.forgetting().excuseForSibling(left, write, seen)))
                .findFirst()
                .orElse(null);
    }

    /** Counts the key's values that had to go, and are gone. */
    private static long deletedValues(BulkDeletion bulk, FinalState finalState, History history) {
        List<Write> left =
                finalState.merged().values().stream().map(history::writeOf).toList();
        return history.writes().stream()
                .filter(write -> write.key().equals(finalState.key()) && !write.delete() && !left.contains(write))
                .filter(write -> mustDelete(bulk, write, history))
                .count();
    }

    private static boolean mustDelete(BulkDeletion bulk, Write write, History history) {
        return write.ttlSeconds() == 0
                && bulk.isAfter(write)
                && StrictReadsSeeWrites.mustSee(bulk.asReadOf(write.key()), write, history);
    }
}
