package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a background delete deletes nothing more once a client has heard that it is cancelled, and that all nodes
 * go on saying so. A node that is cut off may not have heard of it, so this counts from some seconds after the last
 * fault.
 */
public final class CancelledDeletesStayCancelled implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (BulkDeletion bulk : history.bulkDeletions()) {
            if (!bulk.isCancelled()
                    || !history.tally()
                            .judges(getClass(), bulk.mayHaveLostItsCancellation(history) ? Excuse.COPIES_LOST : null)) {
                continue;
            }
            if (!bulk.isCancelledAtEnd()) {
                found.add(bulk + " was cancelled, and a node says at the end that it was not");
            }
            for (Write write : history.writes()) {
                if (write.delete() && write.client().equals(bulk.id()) && isLate(write, bulk)) {
                    found.add(bulk + " was cancelled, and still begins " + write + " " + write.attempts());
                }
            }
        }
        return found;
    }

    private static boolean isLate(Write write, BulkDeletion bulk) {
        return write.attempts().stream().anyMatch(attempt -> bulk.mustRestAt(attempt.answeredNanos()));
    }
}
