package dev.gramme.it.torture.history;

import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The first finding of the checkers about a key.
 *
 * @param shortestHistory one line for each operation that the finding needs, and for those that they refer to
 * @param operations the number of all operations on the key
 */
public record Violation(String finding, List<String> shortestHistory, int operations) {
    /** Checks all operations on a key. */
    public static Optional<Violation> find(Key key, List<Operation> operations, Circumstances circumstances) {
        List<Operation> all = operations.stream()
                .sorted(Comparator.comparingLong(Operation::beganNanos))
                .toList();
        return KeyHistory.findings(key, all, all, circumstances).stream()
                .findFirst()
                .map(finding ->
                        new Violation(finding, lines(all, needed(finding, key, all, circumstances)), all.size()));
    }

    /** Leaves out one operation after the other, as long as the checkers still report the very same finding. */
    private static List<Operation> needed(String finding, Key key, List<Operation> all, Circumstances circumstances) {
        List<Operation> kept = all;
        for (Operation candidate : all.reversed()) {
            List<Operation> fewer = new ArrayList<>(kept);
            fewer.remove(candidate);
            if (KeyHistory.findings(key, all, fewer, circumstances).contains(finding)) {
                kept = fewer;
            }
        }
        return kept;
    }

    private static List<String> lines(List<Operation> all, List<Operation> needed) {
        List<Operation> shown = new ArrayList<>(needed);
        for (Operation operation : all) {
            if (operation instanceof Operation.Put put && needed.stream().anyMatch(each -> shows(each, put))) {
                shown.add(put);
            }
        }
        for (Operation operation : List.copyOf(shown)) {
            if (operation instanceof Operation.Put put && put.basis() != null) {
                shown.add(put.basis());
            }
        }
        List<Operation> writes = KeyHistory.writesOf(all);
        return all.stream()
                .filter(shown::contains)
                .map(each -> History.seconds(each.beganNanos()) + ": "
                        + (writes.contains(each) ? "w" + writes.indexOf(each) + ", " : "") + each.describe())
                .toList();
    }

    private static boolean shows(Operation operation, Operation.Put put) {
        return operation instanceof Operation.Get get
                && get.values().stream().anyMatch(value -> value.text().equals(put.name()));
    }

    @Override
    public String toString() {
        return finding + "\nThe shortest history that shows it has " + shortestHistory.size() + " of the key's "
                + operations + " operations:\n  " + String.join("\n  ", shortestHistory);
    }
}
