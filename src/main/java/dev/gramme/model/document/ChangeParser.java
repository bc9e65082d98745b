package dev.gramme.model.document;

import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Parses the JSON body of a client's request into a {@link Change}, for the factory methods of that class. Invalid
 * input ends in a {@link RefusedChangeException} that tells the client what to write instead.
 */
final class ChangeParser {
    private static final String EXAMPLE = "such as {\"set\":{\"/name\":\"Ann\"},\"increment\":{\"/visits\":1}}";

    private ChangeParser() {}

    /** See {@link Change#patch}. */
    static Change patch(JsonReader json) throws IOException {
        Change change = read(json);
        if (change.operations().isEmpty()) {
            throw new RefusedChangeException("the change has no operations: write them " + EXAMPLE);
        }
        refuseOverlaps(change.operations());
        return change;
    }

    /** See {@link Change#check}. */
    static Change check(JsonReader json) throws IOException {
        Change change = read(json);
        if (!change.hasConditions() || !change.operations().isEmpty()) {
            throw new RefusedChangeException(
                    "a check has only conditions, such as {\"if\":{\"/seats\":{\"atLeast\":1}}}");
        }
        return new Change(List.of(removal("")), change.conditions());
    }

    /** See {@link Change#mergePatch}. */
    static Change mergePatch(JsonReader patch) throws IOException {
        List<Operation> operations = new ArrayList<>();
        addMerged("", patch, operations);
        return new Change(operations);
    }

    private static Change read(JsonReader json) throws IOException {
        if (json.token() != JsonToken.START_OBJECT) {
            throw new RefusedChangeException("a change must be a JSON object with operations, " + EXAMPLE);
        }
        List<Operation> operations = new ArrayList<>();
        List<FieldCondition> conditions = new ArrayList<>();
        json.forEachField(name -> {
            switch (name) {
                case "if" -> json.forEachPath(name, path -> FieldCondition.read(path, json, conditions));
                case "set" ->
                    json.forEachPath(
                            name,
                            path -> operations.add(
                                    new Operation.Write(path, json.leaves(path), /* isReadModifyWrite= */ false)));
                case "remove" -> json.texts().forEach(pointer -> operations.add(removal(Leaf.path(pointer))));
                case "increment" ->
                    json.forEachPath(name, path -> operations.add(new Operation.Increment(path, amount(json, path))));
                case "add" -> json.forEachPath(name, path -> operations.add(new Operation.Add(path, json.oneOrMore())));
                // Appends go first, because ChangeCodec.appends looks only at the first operation.
                case "append" ->
                    json.forEachPath(name, path -> operations.addFirst(new Operation.Append(path, json.oneOrMore())));
                case "discard" ->
                    json.forEachPath(name, path -> operations.add(new Operation.Discard(path, json.oneOrMore())));
                default ->
                    throw new RefusedChangeException("there is no operation '" + name
                            + "': use set, remove, increment, add, append and discard, " + EXAMPLE);
            }
        });
        return new Change(operations, conditions);
    }

    private static Operation removal(String path) {
        return new Operation.Write(path, List.of(), /* isReadModifyWrite= */ false);
    }

    /** The fields of a JSON object have no order, so two operations on one field would have no clear result. */
    private static void refuseOverlaps(List<Operation> operations) {
        List<Operation> sorted = operations.stream()
                .sorted(Comparator.comparing(Operation::path))
                .toList();
        for (int i = 1; i < sorted.size(); i++) {
            // A field sorts directly before those within it, so any overlap shows between two neighbours.
            Operation outer = sorted.get(i - 1);
            Operation inner = sorted.get(i);
            boolean isOneSet = isOfSet(outer) && isOfSet(inner) && outer.path().equals(inner.path());
            if (!isOneSet && Leaf.isWithin(inner.path(), outer.path())) {
                throw new RefusedChangeException("two operations change " + Leaf.describe(inner.path())
                        + ": only add, append and discard can share a field");
            }
        }
    }

    private static boolean isOfSet(Operation operation) {
        return operation instanceof Operation.Add
                || operation instanceof Operation.Append
                || operation instanceof Operation.Discard;
    }

    private static BigDecimal amount(JsonReader json, String path) throws IOException {
        String text = json.compact();
        if (!Numbers.isCountable(text)) {
            throw new RefusedChangeException(Leaf.describe(path) + " can't be incremented by " + text
                    + ": write a number with at most " + Numbers.MAX_DIGITS + " digits before and after the point");
        }
        return Numbers.parse(text);
    }

    private static void addMerged(String path, JsonReader patch, List<Operation> operations) throws IOException {
        if (patch.token() == JsonToken.START_OBJECT) {
            operations.add(new Operation.MakeObject(path));
            patch.forEachField(name -> addMerged(patch.pathOf(path, name), patch, operations));
        } else {
            // By RFC 7396, null removes a field, but a patch that is null as a whole makes the document null.
            boolean isRemoval = patch.token() == JsonToken.VALUE_NULL && !path.isEmpty();
            operations.add(new Operation.Write(
                    path, isRemoval ? List.of() : patch.leaves(path), /* isReadModifyWrite= */ false));
        }
    }
}
