package dev.gramme.sim.checks.history;

import dev.gramme.model.document.crdt.ReferenceDocument;
import dev.gramme.model.document.crdt.ReferenceDocument.Change;
import dev.gramme.model.document.crdt.ReferenceDocument.Reading;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
            Reading expected = model.read(changes, answer.atMillis());
            Reading shown = ReferenceDocument.readingOf(answer.visible().values());
            if (expected.equals(shown)) {
                history.tally().judged(getClass());
            } else if (model.allowsForLateExpiry(shown, changes, answer.atMillis())
                    || keepsForgottenIncrements(shown, expected, read, history)) {
                history.tally().excused(getClass(), Excuse.MEMORY_EXCEEDED);
            } else if (history.documents().changesOf(read.key()).stream()
                    .noneMatch(change -> RepeatedChanges.excuses(getClass(), change, read, history))) {
                found.add(read.describe() + " shows " + shown + ", but its changes make " + expected);
            }
            checkPresence(read, changes, model, history, found);
        }
        return found;
    }

    /**
     * A replica has forgotten its attempt of an increment, and a client has removed the counter after it saw another.
     * The attempt can't be taken out of the replica's total any more, so the count may be higher by exactly that much.
     */
    private static boolean keepsForgottenIncrements(Reading shown, Reading expected, Read read, History history) {
        List<DocumentChange> changes = history.documents().changesOf(read.key());
        Set<Long> counts = new HashSet<>(Set.of(countOf(expected)));
        for (DocumentChange change : changes) {
            boolean mayStay = changes.stream().anyMatch(other -> other.removesCountOf(change))
                    && history.ledger()
                            .forgetting()
                            .wasDroppedApart(read.key(), change.write().name(), read.answeredNanos());
            if (mayStay) {
                List.copyOf(counts).forEach(count -> counts.add(count + change.amount()));
            }
        }
        return countOf(shown) != countOf(expected)
                && counts.contains(countOf(shown))
                && withoutCount(shown).equals(withoutCount(expected));
    }

    private static long countOf(Reading reading) {
        return reading.json() instanceof Map<?, ?> fields && fields.get("count") instanceof Number count
                ? count.longValue()
                : 0;
    }

    private static Map<Object, Object> withoutCount(Reading reading) {
        Map<Object, Object> rest = new HashMap<>(reading.json() instanceof Map<?, ?> fields ? fields : Map.of());
        rest.remove("count");
        return rest;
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
