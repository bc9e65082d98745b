package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a deleted value never returns. Once a delete is acknowledged, no version that its writer had seen may
 * appear in a later strict read with R + W &gt; N, nor in the final state.
 *
 * <p>For the final state, all versions of one write count as seen if the writer had seen one of them. {@link
 * SiblingsAreConcurrent} says why reads are checked less strictly.
 */
public final class DeletedValuesStayDeleted implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Write delete : history.writes()) {
            if (!delete.delete() || !delete.acknowledged()) {
                continue;
            }
            for (FinalState finalState : finalStates) {
                if (finalState.key().equals(delete.key())
                        && history.tally().judges(getClass(), AcknowledgedWritesSurvive.excuse(delete, history))) {
                    check(delete, finalState.merged().siblings(), true, finalState.describe(history), history, found);
                }
            }
            for (Read read : history.reads()) {
                if (read.outcome() instanceof GetOutcome.Read answer
                        && StrictReadsSeeWrites.mustSee(read, delete, history)) {
                    history.tally().judged(getClass());
                    String where = read.describe();
                    check(delete, answer.versions().siblings(), false, where, history, found);
                }
            }
        }
        return found;
    }

    private static void check(
            Write delete, List<Version> siblings, boolean byWrites, String where, History history, List<String> found) {
        for (Version sibling : siblings) {
            VersionLedger.KnownVersion known = history.ledger().require(sibling.dot());
            if (hadSeen(known, delete, byWrites, history)) {
                found.add("a deleted value returned: " + known + ", deleted by the acknowledged " + delete + ": "
                        + where);
            }
        }
    }

    /**
     * Returns whether the writer of the delete had seen this version. In last-write-wins buckets only the version
     * itself counts: a retry through a second coordinator makes a later version, which rightly wins.
     */
    private static boolean hadSeen(VersionLedger.KnownVersion known, Write delete, boolean byWrites, History history) {
        return delete.seen().versions().get(known.number())
                || (byWrites
                        && !Bucket.isLastWriteWins(delete.key())
                        && SiblingsAreConcurrent.hasSeenTwin(
                                DeletedValuesStayDeleted.class, known, delete.seen(), history));
    }
}
