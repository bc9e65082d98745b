package dev.gramme.model.document;

import dev.gramme.model.request.Action;

/** Alters encoded changes, for the simulator's mutants. */
public final class AlteredChanges {
    private AlteredChanges() {}

    /** Returns a PUT without one of its fields, and any other action as it is. */
    public static Action putWithout(String pointer, Action action) {
        Change change = Change.of(action);
        if (!change.isReadModifyWrite() || !(change.operations().getFirst() instanceof Operation.Write write)) {
            return action;
        }
        String path = Leaf.path(pointer);
        return Change.put(write.leaves().stream()
                        .filter(leaf -> !leaf.path().equals(path))
                        .toList())
                .asPatch(action.idempotencyKey());
    }
}
