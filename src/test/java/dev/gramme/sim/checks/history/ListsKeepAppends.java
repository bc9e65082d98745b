package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that the list in each read of a document has exactly the appends whose names are in the set, which {@link
 * ChangesStay} checks. Each is there once, its elements are together and in order, and it follows the appends that it
 * has seen.
 *
 * <p>A put that has rewritten the list may hide another one, or outlive a delete. So the appends that its client had
 * read may be there or not. In the last reads, they must still be there at most once, and in order.
 */
public final class ListsKeepAppends implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            Read read = shown.read();
            List<DocumentChange> appends = new ArrayList<>(history.documents().changesOf(read.key()));
            appends.removeIf(change -> change.kind() != DocumentChange.Kind.APPEND);
            List<DocumentChange> rewritten = rewritten(appends, read, history);
            history.tally().judges(getClass(), rewritten.isEmpty() ? null : Excuse.LIST_REWRITTEN);
            List<String> log = new ArrayList<>(shown.content().log());
            Set<String> names = new TreeSet<>(shown.content().items());
            for (DocumentChange append : rewritten) {
                if (!read.isFinal()) {
                    removeAll(append.appended(), log);
                }
                names.remove(append.write().name());
                names.addAll(log.stream().filter(append.write().name()::equals).toList());
            }
            if (fault(log, names, appends).isPresent()) {
                for (DocumentChange append : List.copyOf(appends)) {
                    if (RepeatedChanges.excuses(getClass(), append, read, history)) {
                        removeAll(append.appended(), log);
                        appends.remove(append);
                    }
                }
                fault(log, names, appends).ifPresent(fault -> found.add(read.describe() + fault));
            }
        }
        return found;
    }

    private static List<DocumentChange> rewritten(List<DocumentChange> appends, Read read, History history) {
        if (appends.isEmpty()) {
            return List.of();
        }
        Rewrites rewrites = Rewrites.in(read, history);
        List<DocumentChange> writes = history.documents().changesOf(read.key()).stream()
                .filter(write -> rewrites.has(write)
                        || (write.kind() == DocumentChange.Kind.PUT
                                && history.storedDocuments().isUninformed(write, read.answeredNanos())))
                .toList();
        return appends.stream()
                .filter(append -> writes.stream().anyMatch(write -> write.hasSeen(append)))
                .toList();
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
