package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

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
                history.tally().excused(getClass(), Excuse.UNINFORMED_WRITE);
                continue;
            }
            history.tally().judged(getClass());
            List<String> log = shown.content().log();
            Collection<String> names = isWrittenAnew ? log : shown.content().items();
            List<DocumentChange> appends = changes.stream()
                    .filter(change -> change.kind() == DocumentChange.Kind.APPEND)
                    .toList();
            if (fault(log, names, appends).isPresent()) {
                List<String> rest = new ArrayList<>(log);
                List<DocumentChange> judged = new ArrayList<>();
                for (DocumentChange append : appends) {
                    if (RepeatedChanges.excuses(getClass(), append, shown.read(), history)) {
                        removeAll(append.appended(), rest);
                    } else {
                        judged.add(append);
                    }
                }
                fault(rest, names, judged)
                        .ifPresent(fault -> found.add(shown.read().describe() + fault));
            }
        }
        return found;
    }

    private static void removeAll(List<String> elements, List<String> log) {
        for (int at = Collections.indexOfSubList(log, elements);
                at >= 0;
                at = Collections.indexOfSubList(log, elements)) {
            log.subList(at, at + elements.size()).clear();
        }
    }

    private static Optional<String> fault(List<String> log, Collection<String> names, List<DocumentChange> all) {
        List<DocumentChange> appends = all.stream()
                .filter(change -> names.contains(change.write().name()))
                .sorted(Comparator.comparingInt(
                        change -> log.indexOf(change.write().name())))
                .toList();
        List<String> expected =
                appends.stream().flatMap(change -> change.appended().stream()).toList();
        if (!log.equals(expected)) {
            return Optional.of(" shows the list " + log + ", and not " + expected);
        }
        return isInOrder(appends)
                ? Optional.empty()
                : Optional.of(" shows an append before one that it had seen: " + log);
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
