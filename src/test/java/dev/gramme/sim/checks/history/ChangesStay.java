package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that strict reads of a document contain every acknowledged change: what it has added is there, unless another
 * change may have seen and removed it. So does the last read of each document, for changes of all quorums.
 *
 * <p>Documents that expire are skipped. {@link CountersAreExact} checks that they expire as a whole.
 */
public final class ChangesStay implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            for (DocumentChange change :
                    history.documents().changesOf(shown.read().key())) {
                if (shown.read().isFinal()
                        && change.write().acknowledged()
                        && AcknowledgedWritesSurvive.excuse(change.write(), history) instanceof Excuse lost) {
                    history.tally().excused(getClass(), lost);
                } else if (mustShow(shown.read(), change, history)) {
                    history.tally().judged(getClass());
                    change.added().stream()
                            .filter(item -> !shown.content().items().contains(item))
                            .filter(item -> !isRemoved(item, change, shown.read(), history))
                            .forEach(item -> found.add(shown.read().describe() + " lacks '" + item + "' of the"
                                    + " acknowledged " + change + " "
                                    + change.write().attempts() + ": "
                                    + shown.content()));
                }
            }
        }
        return found;
    }

    /** Returns whether the read must know the change. */
    static boolean mustShow(Read read, DocumentChange change, History history) {
        if (change.write().ttlSeconds() > 0) {
            return false;
        }
        return read.isFinal()
                ? AcknowledgedWritesSurvive.isBinding(change.write(), history)
                : StrictReadsSeeWrites.mustSee(read, change.write(), history);
    }

    private static boolean isRemoved(String item, DocumentChange change, Read read, History history) {
        if (history.documents().isPartlyKnown(change)
                && !item.equals(change.write().name())) {
            return true;
        }
        return history.documents().changesOf(read.key()).stream()
                .anyMatch(other -> change.mayKeep(item, other)
                        || (history.documents().isPartlyKnown(other) && other.hasSeen(change))
                        || (other.write().beganNanos() < read.answeredNanos() && other.mayRemove(item, change)));
    }
}
