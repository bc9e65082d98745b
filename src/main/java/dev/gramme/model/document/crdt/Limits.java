package dev.gramme.model.document.crdt;

import dev.gramme.model.document.DocumentLimits;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.version.Bytes;
import java.util.List;
import java.util.Map;

/** Checks a changed document against the {@link DocumentLimits}. */
final class Limits {
    private Limits() {}

    /** @throws RefusedChangeException if the document is larger than its limits */
    static void check(Field root, Bytes json, int storedBytes, List<Edit> edits) {
        DocumentLimits.checkValues(values(root));
        DocumentLimits.checkNesting(nestingBytes(root, 0));
        DocumentLimits.checkSizes(json.size(), storedBytes);
        if (edits.stream().flatMap(edit -> edit.writes().stream()).anyMatch(Limits::mayBeDeep)) {
            DocumentLimits.checkReadable(json);
        }
    }

    /** The text of an order is long, but is no JSON. */
    private static boolean mayBeDeep(At<Part> write) {
        Part part = write.value();
        return DocumentLimits.mayBeDeep(write.path(), part.kind() == Part.Kind.ORDER ? "" : part.text());
    }

    private static long nestingBytes(Field field, int pathLength) {
        long bytes = field.hasFields() ? DocumentLimits.nestingBytes(pathLength) : 0;
        for (Map.Entry<String, Field> child : field.children().entrySet()) {
            if (child.getValue().hasFields()) {
                bytes += nestingBytes(
                        child.getValue(), pathLength + 1 + child.getKey().length());
            }
        }
        return bytes;
    }

    /** Counts each field and element once, although several changes may have written it. */
    private static int values(Field field) {
        int values = 0;
        if (field.hasFields()) {
            for (Field child : field.children().values()) {
                values += values(child);
            }
        }
        if (field.parts.size() > 1 && Shown.isEditedByElement(field)) {
            values +=
                    (int) Shown.elements(field).stream().filter(Part::isCounted).count();
        }
        return field.isEmpty() ? 0 : Math.max(1, values);
    }
}
