package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that each read of a document counts each increment exactly once: {@code count} is the sum of what the changes
 * have added whose names are there too. All operations of one change take effect together, and so a read that has only
 * the name or only the increment is also wrong.
 *
 * <p>Reads are skipped if a client has written back a count whose increments its node could not reach ({@link
 * Documents#recordPartlyKnown}).
 *
 * <p>A retried change is recognised while the document remembers it. That is at least a minute, and longer than any
 * client retries, unless a document has more than 16,384 changes in that time.
 */
public final class CountersAreExact implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            if (shown.content().changes().stream()
                    .mapToObj(history.documents()::change)
                    .anyMatch(history.documents()::isPartlyKnown)) {
                continue;
            }
            long expected = shown.content().changes().stream()
                    .mapToLong(number -> history.documents().change(number).amount())
                    .sum();
            if (shown.content().count() != expected) {
                found.add(shown.read().describe() + " has the count "
                        + shown.content().count() + ", but its changes "
                        + shown.content().changes() + " have added " + expected);
            }
        }
        return found;
    }
}
