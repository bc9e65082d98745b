package dev.gramme.sim.checks.history;

import dev.gramme.model.version.CausalContext;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.List;

/** Finds the changes that a read of a document may show wrongly, because two nodes applied them outside the window. */
final class RepeatedChanges {
    private RepeatedChanges() {}

    /** Returns whether the change has such an excuse, and counts it for the checker. */
    static boolean excuses(Class<?> checker, DocumentChange change, Read read, History history) {
        List<CausalContext> contexts = history.documents().changesOf(read.key()).stream()
                .filter(other -> other.kind() == DocumentChange.Kind.PUT || other.kind() == DocumentChange.Kind.DELETE)
                .map(other -> other.write().seen().context())
                .toList();
        Write write = change.write();
        Excuse excuse = history.ledger()
                .forgetting()
                .excuseForChange(read.key(), write.name(), write.independentAttempts(), contexts, read.answeredNanos());
        if (excuse != null) {
            history.tally().excused(checker, excuse);
        }
        return excuse != null;
    }
}
