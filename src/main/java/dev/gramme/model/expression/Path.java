package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Names an attribute of a DynamoDB item, or something within one, such as {@code a.b[0]}.
 *
 * @param steps the first one is a name
 */
public record Path(List<Step> steps) implements Operand {
    /** A step into a map or a list. */
    public sealed interface Step {}

    public record Name(String name) implements Step {
        @Override
        public String toString() {
            return name;
        }
    }

    public record Position(int index) implements Step {
        @Override
        public String toString() {
            return "[" + index + ']';
        }
    }

    /** Paths through one list come in the order of their positions. */
    static final Comparator<Path> ORDER = (one, other) ->
            Arrays.compare(one.steps.toArray(Step[]::new), other.steps.toArray(Step[]::new), Path::compare);

    static int compare(Step one, Step other) {
        if (one instanceof Position a && other instanceof Position b) {
            return Integer.compare(a.index, b.index);
        }
        return one instanceof Name a && other instanceof Name b
                ? a.name.compareTo(b.name)
                : one instanceof Name ? -1 : 1;
    }

    /** @throws Refusal if no attribute can have this name */
    public static Path of(String attribute) {
        return new Path(List.of(new Name(Item.checkName(attribute))));
    }

    /** @throws Refusal if this path leads into a key attribute of the table or of one of its indexes */
    public void checkAgainst(Table table) {
        if (steps.size() < 2) {
            return;
        }
        boolean isKey = table.key().names().contains(attribute());
        if (isKey
                || table.indexes().stream()
                        .anyMatch(index -> index.key().names().contains(attribute()))) {
            throw Refusal.invalid(
                    "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: "
                            + (isKey ? "Key: " : "IndexKey: ") + attribute());
        }
    }

    public String attribute() {
        return steps.getFirst().toString();
    }

    /** Returns the first {@code size} steps. */
    public Path first(int size) {
        return new Path(steps.subList(0, size));
    }

    @Override
    public @Nullable Value in(Item item) {
        Value value = item;
        for (int i = 0; i < steps.size() && value != null; i++) {
            value = within(value, steps.get(i));
        }
        return value;
    }

    static @Nullable Value within(Value value, Step step) {
        return switch (step) {
            case Name(String name) -> value instanceof Item map ? map.get(name) : null;
            case Position(int index) ->
                value instanceof Value.ListOf(List<Value> all) && index < all.size() ? all.get(index) : null;
        };
    }

    /**
     * Returns why one expression can't have all these paths; null if it can. Two paths <em>overlap</em> if one is or
     * contains the other, and <em>conflict</em> if one takes a value for a map and the other for a list.
     */
    public static @Nullable String clash(List<Path> paths) {
        // If any two clash, then so do two neighbours in this order.
        List<Path> sorted = paths.stream().sorted(ORDER).toList();
        if (IntStream.range(1, sorted.size()).allMatch(i -> sorted.get(i - 1).clashWith(sorted.get(i)) == null)) {
            return null;
        }
        for (int second = 1; second < paths.size(); second++) {
            for (Path first : paths.subList(0, second)) {
                String how = first.clashWith(paths.get(second));
                if (how != null) {
                    return "Two document paths " + how
                            + " with each other; must remove or rewrite one of these paths; path one: " + first
                            + ", path two: " + paths.get(second);
                }
            }
        }
        return null;
    }

    private @Nullable String clashWith(Path other) {
        for (int i = 0; i < Math.min(steps.size(), other.steps.size()); i++) {
            if (!steps.get(i).equals(other.steps.get(i))) {
                return steps.get(i).getClass() == other.steps.get(i).getClass() ? null : "conflict";
            }
        }
        return "overlap";
    }

    @Override
    public String toString() {
        return steps.toString();
    }
}
