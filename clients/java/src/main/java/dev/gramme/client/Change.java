package dev.gramme.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An atomic change of a JSON document, for {@link Bucket#patch}. Fields are named by JSON Pointers, such as
 * {@code /address/city}. The conditions need a strong bucket. Immutable.
 */
public final class Change {
    /** Puts {@code value} at {@code path} in the body of the request. */
    private record Step(List<String> path, @Nullable Object value) {}

    private final List<Step> steps;

    private Change(List<Step> steps) {
        this.steps = steps;
    }

    private Change(@Nullable Object value, String... path) {
        this(List.of(new Step(List.of(path), value)));
    }

    /** Changes nothing. With conditions, it is for {@link Transaction#check}. */
    public static Change none() {
        return new Change(List.of());
    }

    public static Change set(String field, @Nullable Object value) {
        return new Change(value, "set", field);
    }

    public static Change remove(String field) {
        return new Change(null, "remove", field);
    }

    /** Adds to a number. A missing field counts as 0. */
    public static Change increment(String field, Number amount) {
        return new Change(amount, "increment", field);
    }

    /** Adds elements to a set. */
    public static Change add(String field, Object... elements) {
        return new Change(Arrays.asList(elements.clone()), "add", field);
    }

    /** Appends elements to a list. */
    public static Change append(String field, Object... elements) {
        return new Change(Arrays.asList(elements.clone()), "append", field);
    }

    /** Removes elements from a set or list. */
    public static Change discard(String field, Object... elements) {
        return new Change(Arrays.asList(elements.clone()), "discard", field);
    }

    /** Returns a change that does both. They can't have the same operation on the same field. */
    public Change and(Change other) {
        return new Change(Stream.concat(steps.stream(), other.steps.stream()).toList());
    }

    /** Adds a condition. {@code test} is one of the REST API's, such as {@code lessThan} or {@code contains}. */
    public Change onlyIf(String field, String test, @Nullable Object value) {
        return and(new Change(value, "if", field, test));
    }

    public Change ifEquals(String field, @Nullable Object value) {
        return onlyIf(field, "equals", value);
    }

    public Change ifAtLeast(String field, Object value) {
        return onlyIf(field, "atLeast", value);
    }

    public Change ifAtMost(String field, Object value) {
        return onlyIf(field, "atMost", value);
    }

    public Change ifExists(String field) {
        return onlyIf(field, "exists", true);
    }

    /** Returns the body of the request. The values in it are still objects, for the application's mapper. */
    ObjectNode json() {
        ObjectNode json = Answer.JSON.createObjectNode();
        for (Step step : steps) {
            String name = step.path.get(step.path.size() - 1);
            if (step.path.get(0).equals("remove")) {
                json.withArrayProperty("remove").add(name);
                continue;
            }
            ObjectNode parent = json;
            for (String each : step.path.subList(0, step.path.size() - 1)) {
                parent = parent.withObjectProperty(each);
            }
            if (parent.has(name)) {
                throw new IllegalArgumentException("the change has " + String.join(" ", step.path) + " twice");
            }
            parent.putPOJO(name, step.value);
        }
        return json;
    }
}
