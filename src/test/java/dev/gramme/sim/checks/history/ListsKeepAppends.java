package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that the list in each read of a document has exactly the appends whose names are in the set, which {@link
 * ChangesStay} checks. Each is there once, its elements are together and in order, and it follows the appends that it
 * has seen.
 *
 * <p>A put that has written the list anew ({@link Documents#recordPartlyKnown}) may hide another one. Reads that may
 * show such a put are skipped, but the last reads must still have no append twice or out of order.
 */
public final class ListsKeepAppends implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            List<DocumentChange> changes =
                    history.documents().changesOf(shown.read().key());
            boolean isWrittenAnew = changes.stream()
                    .anyMatch(change -> history.documents().isPartlyKnown(change)
                            && change.write().beganNanos() < shown.read().answeredNanos());
            if (isWrittenAnew && !shown.read().isFinal()) {
                continue;
            }
            List<String> log = shown.content().log();
            List<DocumentChange> appends = changes.stream()
                    .filter(change -> change.kind() == DocumentChange.Kind.APPEND)
                    .filter(change -> (isWrittenAnew ? log : shown.content().items())
                            .contains(change.write().name()))
                    .sorted(Comparator.comparingInt(
                            change -> log.indexOf(change.write().name())))
                    .toList();
            List<String> expected = appends.stream()
                    .flatMap(change -> change.appended().stream())
                    .toList();
            if (!log.equals(expected)) {
                found.add(shown.read().describe() + " shows the list " + log + ", and not " + expected);
            } else if (!isInOrder(appends)) {
                found.add(shown.read().describe() + " shows an append before one that it had seen: " + log);
            }
        }
        return found;
    }

    private static boolean isInOrder(List<DocumentChange> appends) {
        for (int i = 0; i < appends.size(); i++) {
            for (DocumentChange later : appends.subList(i + 1, appends.size())) {
                if (appends.get(i).write().seen().versions().get(later.write().number())) {
                    return false;
                }
            }
        }
        return true;
    }
}
