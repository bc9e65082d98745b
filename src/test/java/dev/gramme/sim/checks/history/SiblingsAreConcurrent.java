package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.Forgetting;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that siblings are concurrent, in every read and in the final states: no version coexists with one whose writer
 * had seen it, no write is its own sibling, and a last-write-wins key has one version. {@link
 * AcknowledgedWritesSurvive} checks that no sibling is missing.
 *
 * <p>Retries can give one write several versions. In the final states a client that saw one of them counts as having
 * seen all. Reads are checked by single versions, because a replica may still have a retry's version and not know yet
 * that the write was replaced.
 *
 * <p>A version is excused if its key had no room to remember the write, or if all nodes have lost the version that the
 * client saw: see {@link Forgetting}.
 */
public final class SiblingsAreConcurrent implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (FinalState finalState : finalStates) {
            String where = finalState.describe(history);
            check(finalState.merged().siblings(), true, where, history, found);
            if (finalState.lastWriteWins() && finalState.merged().siblings().size() > 1) {
                found.add("a last-write-wins key has siblings: " + where);
            }
        }
        for (Read read : history.reads()) {
            if (read.outcome() instanceof GetOutcome.Read answer) {
                String where = read.describe();
                check(answer.versions().siblings(), false, where, history, found);
            }
        }
        return found;
    }

    private static void check(
            List<Version> siblings, boolean byWrites, String where, History history, List<String> found) {
        SortedMap<Integer, Version> twins = new TreeMap<>();
        for (Version sibling : siblings) {
            VersionLedger.KnownVersion known = history.ledger().require(sibling.dot());
            history.tally().judged(SiblingsAreConcurrent.class);
            Version twin = twins.put(known.write(), sibling);
            if (twin != null) {
                found.add("one write is its own sibling, as " + twin.dot() + " and " + sibling.dot() + ": " + where);
            }
            for (Version other : siblings) {
                CausalPast seen = history.writeOf(other).seen();
                if (seen.versions().get(known.number())
                        || (byWrites && hasSeenTwin(SiblingsAreConcurrent.class, known, seen, history))) {
                    found.add("not concurrent: the writer of " + history.writeOf(other) + " had seen " + known
                            + ", but both are siblings: " + where);
                }
            }
        }
    }

    /** Whether a writer with this past has replaced another version of the same write, and nothing excuses this one. */
    static boolean hasSeenTwin(Class<?> checker, VersionLedger.KnownVersion known, CausalPast seen, History history) {
        Write write = history.writes().get(known.write());
        return history.ledger().ofWrite(known.write()).stream()
                        .anyMatch(twin -> seen.versions().get(twin.number()))
                && history.tally().judges(checker, history.ledger().forgetting().excuseForSibling(known, write, seen));
    }
}
