package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that an element that was discarded or deleted is not there again, unless a change has added it that the
 * remover had not read. No read shows a change that was reported as failed.
 *
 * <p>A put or delete does not count here if its node could not reach all that the client had read ({@link
 * Documents#recordPartlyKnown}): of a retried change the node may know only an attempt that the client has not read.
 */
public final class RemovedElementsStayAway implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            List<DocumentChange> removals = history
                    .documents()
                    .changesOf(shown.read().key())
                    .stream()
                    .filter(change -> change.kind() != DocumentChange.Kind.ADD)
                    .filter(change -> !history.documents().isPartlyKnown(change))
                    .filter(change -> ChangesStay.mustShow(shown.read(), change, history))
                    .toList();
            for (String item : shown.content().items()) {
                history.tally().judged(getClass());
                List<DocumentChange> adds = history
                        .documents()
                        .changesOf(shown.read().key())
                        .stream()
                        .filter(change -> change.added().contains(item)
                                || (change.kept().contains(item)
                                        && history.documents().isPartlyKnown(change)))
                        .toList();
                if (adds.stream().allMatch(add -> isGone(item, add, removals, shown.read()))
                        && adds.stream()
                                .noneMatch(add -> RepeatedChanges.excuses(getClass(), add, shown.read(), history))) {
                    found.add(shown.read().describe() + " shows '" + item + "' again, which was removed: "
                            + shown.content());
                }
            }
        }
        return found;
    }

    private static boolean isGone(String item, DocumentChange add, List<DocumentChange> removals, Read read) {
        long began = add.write().beganNanos();
        return (began != Long.MAX_VALUE && began > read.answeredNanos())
                || (add.write().failedCertainly() && add.write().endedNanos() < read.invokedNanos())
                || removals.stream().anyMatch(removal -> removal.mustRemove(item, add));
    }
}
