package dev.gramme.model.document;

import dev.gramme.model.json.JsonValues;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A patch that only removes fields or elements. It removes what its read has found, so after an unconfirmed read it
 * could be acknowledged and yet have no effect.
 */
public final class Removal {
    private final List<Operation> targets;

    private Removal(List<Operation> targets) {
        this.targets = targets;
    }

    /** Returns null unless the change removes something and writes nothing. */
    public static @Nullable Removal of(Change change) {
        List<Operation> targets =
                change.operations().stream().filter(Removal::removes).toList();
        if (targets.isEmpty()) {
            return null;
        }
        // A merge patch names each object on the way to a field that it removes.
        Set<String> parents = change.operations().stream()
                .map(Operation::path)
                .map(path -> path.substring(0, Math.max(0, path.lastIndexOf(Leaf.SEPARATOR))))
                .collect(Collectors.toSet());
        boolean writesNothing = change.operations().stream()
                .allMatch(step ->
                        removes(step) || (step instanceof Operation.MakeObject && parents.contains(step.path())));
        return writesNothing ? new Removal(targets) : null;
    }

    private static boolean removes(Operation operation) {
        return operation instanceof Operation.Discard
                || (operation instanceof Operation.Write write && write.leaves().isEmpty());
    }

    /**
     * Whether the patch may build on this read: it is confirmed, remembers an earlier attempt, or has all targets.
     *
     * @param mayRead whether the client may learn that the targets exist
     */
    public boolean mayFollow(GetOutcome.Read read, Action patch, boolean mayRead) {
        if (read.isConfirmed() || DocumentState.remembers(read.replicaState(), patch)) {
            return true;
        }
        if (!mayRead || read.isUnconfirmedMiss()) {
            return false;
        }
        DocumentView found =
                DocumentState.of(read.replicaState(), read.atMillis()).view();
        return targets.stream().allMatch(target -> isIn(found, target));
    }

    private static boolean isIn(DocumentView document, Operation target) {
        FieldView field = document.at(target.path());
        if (!(target instanceof Operation.Discard discard)) {
            return field != null || document.hasFieldsWithin(target.path());
        }
        List<String> elements = field != null && field.isArray() ? JsonReader.elements(field.text()) : List.of();
        Set<String> present = elements.stream().map(JsonValues::identity).collect(Collectors.toSet());
        return discard.elements().stream().map(JsonValues::identity).allMatch(present::contains);
    }
}
