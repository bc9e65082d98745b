package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change in the {@link Journal}, with all that is needed to undo it and to apply it again.
 *
 * @param edit while the change is applied, it lacks the writes, which are in the tree or were removed by some entry
 * @param undo what the change has found and removed when it was last applied
 */
record Entry(Receipt receipt, CausalContext seen, Lifetime.Request expiry, Edit edit, Undo undo) {
    /**
     * @param context of the document before the change
     * @param lifetime the earlier one; null if the change has kept it
     * @param parts those that the change has removed. If it had no effect, its own
     */
    record Undo(CausalContext context, @Nullable Lifetime lifetime, List<At<Part>> parts, List<At<Run>> runs) {
        static final Undo NONE = new Undo(CausalContext.EMPTY, null, List.of(), List.of());
    }

    Stamp stamp() {
        return receipt.stamp();
    }

    Dot dot() {
        return receipt.dot();
    }

    Entry with(List<At<Part>> writes, Undo other) {
        return new Entry(receipt, seen, expiry, new Edit(edit.removals(), writes, edit.increments()), other);
    }

    /** Returns the change as if its answer had named this expiry. */
    Entry endingAt(long millis) {
        Lifetime.Request other = new Lifetime.Request(expiry.rule(), expiry.askedMillis(), expiry.wallMillis(), millis);
        return new Entry(receipt, seen, other, edit, undo);
    }

    /** Returns, for each run that the change has seen and removed, the total up to which it did. */
    Stream<At<Run>> cuts(Attempts attempts) {
        CausalContext all = undo.runs.isEmpty() ? seen : attempts.completing(seen);
        return undo.runs.stream()
                .filter(run -> run.value().to().counter()
                        <= all.contiguousCounterOf(run.value().actor()));
    }
}
