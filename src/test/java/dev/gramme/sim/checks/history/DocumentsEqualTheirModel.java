package dev.gramme.sim.checks.history;

import dev.gramme.model.document.crdt.ReferenceDocument;
import dev.gramme.model.document.crdt.ReferenceDocument.Change;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.CausalContext;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ModelledDocument;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that each read of a document shows exactly what the {@link ReferenceDocument} makes of the changes that its
 * replicas have received. These include every acknowledged change that the read must see, and none that has failed.
 *
 * <p>A difference is excused only if a version had really forgotten an attempt of a retried change before it met
 * another, or the changes among which a concurrent expiry belongs.
 */
public final class DocumentsEqualTheirModel implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Read read : history.documents().reads()) {
            ModelledDocument model = history.storedDocuments().modelOf(read.key());
            if (!(read.outcome() instanceof GetOutcome.Read answer) || !model.isComplete()) {
                continue;
            }
            Set<Change> changes = model.changesIn(answer.replicaState());
            ReferenceDocument.Reading expected = model.read(changes, answer.atMillis());
            ReferenceDocument.Reading shown =
                    ReferenceDocument.readingOf(answer.visible().values());
            if (expected.equals(shown)) {
                history.tally().judged(getClass());
            } else if (model.allowsForLateExpiry(shown, changes, answer.atMillis())) {
                history.tally().excused(getClass(), Excuse.MEMORY_EXCEEDED);
            } else if (history.documents().changesOf(read.key()).stream()
                    .noneMatch(change -> RepeatedChanges.excuses(getClass(), change, read, history))) {
                found.add(read.describe() + " shows " + shown + ", but its changes make " + expected);
            }
            checkPresence(read, changes, model, history, found);
        }
        return found;
    }

    private void checkPresence(
            Read read, Set<Change> changes, ModelledDocument model, History history, List<String> found) {
        Set<String> present =
                changes.stream().map(change -> change.request().key()).collect(Collectors.toSet());
        CausalContext purged = history.purgedStates().context(read.key());
        for (DocumentChange change : history.documents().changesOf(read.key())) {
            Write write = change.write();
            if (present.contains(write.name())) {
                if (write.failedCertainly() && write.endedNanos() < read.invokedNanos()) {
                    found.add(read.describe() + " has " + write + ", which has failed: " + write.attempts());
                }
            } else if (ChangesStay.isDue(read, change, history) && !model.isCovered(change, purged)) {
                found.add(read.describe() + " lacks the acknowledged " + change + " " + write.attempts());
            }
        }
    }
}
