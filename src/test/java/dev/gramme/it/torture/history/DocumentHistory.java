package dev.gramme.it.torture.history;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Write;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Adds the patches and reads of one document to a history. */
record DocumentHistory(Key key, History history) {
    /** The parameters are those of {@link KeyHistory#findings}. */
    void add(List<Operation> all, List<Operation> kept) {
        List<Operation.Patch> patches = all.stream()
                .filter(Operation.Patch.class::isInstance)
                .map(Operation.Patch.class::cast)
                .sorted(Comparator.comparingInt(Operation.Patch::number))
                .toList();
        for (Operation.Patch patch : patches) {
            DocumentChange change = history.documents()
                    .change("a client", key, patch.kind(), patch.element(), new TreeSet<>(), pastOf(patch, patches), 0);
            // A discard explains why an element is missing, so it is never left out.
            if (kept.contains(patch) || patch.kind() == DocumentChange.Kind.DISCARD) {
                patch.attempts().forEach(change.write()::addAttempt);
            }
        }
        for (Operation operation : kept) {
            if (operation instanceof Operation.Get get) {
                List<Version> shown = get.values().stream()
                        .map(value -> new Version(value.dot(), 0, Content.value(Bytes.utf8(value.text()), "")))
                        .toList();
                history.add(KeyHistory.readOf(key, get, KnownVersions.stateOf(shown), 0));
            }
        }
    }

    /** The node that takes a strict discard reads the document first, and finds all earlier strict changes. */
    private static CausalPast pastOf(Operation.Patch patch, List<Operation.Patch> patches) {
        BitSet found = new BitSet();
        if (patch.kind() == DocumentChange.Kind.DISCARD
                && patch.attempts().getFirst().strict()) {
            for (Operation.Patch other : patches) {
                Write.Attempt only = other.attempts().getFirst();
                if (other.attempts().size() == 1
                        && only.strict()
                        && only.acknowledged()
                        && only.answeredNanos() < patch.beganNanos()) {
                    found.set(other.number());
                }
            }
        }
        return new CausalPast(CausalContext.EMPTY, 0, null, found, found);
    }
}
