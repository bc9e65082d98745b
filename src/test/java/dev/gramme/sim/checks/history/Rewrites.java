package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.StoredDocuments;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The puts and deletes that one read of a document may show inexactly: see {@link StoredDocuments}. */
record Rewrites(Map<DocumentChange, Excuse> excuses) {
    static Rewrites in(Read read, History history) {
        Map<DocumentChange, Excuse> excuses = new LinkedHashMap<>();
        for (DocumentChange change : history.documents().changesOf(read.key())) {
            Excuse excuse = history.storedDocuments().excuseForRewriting(change, read);
            if (excuse != null) {
                excuses.put(change, excuse);
            }
        }
        return new Rewrites(excuses);
    }

    /** Leaves out the writes that only have yet to be settled. */
    Rewrites lasting() {
        Map<DocumentChange, Excuse> lasting = new LinkedHashMap<>(excuses);
        lasting.values().removeIf(Excuse.UNINFORMED_WRITE::equals);
        return new Rewrites(lasting);
    }

    boolean has(DocumentChange change) {
        return excuses.containsKey(change);
    }

    /** Returns the excuse of the first one that matters; null if none does. */
    @Nullable
    Excuse excuse(Predicate<DocumentChange> matters) {
        return excuses.keySet().stream()
                .filter(matters)
                .findFirst()
                .map(excuses::get)
                .orElse(null);
    }
}
