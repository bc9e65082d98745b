package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.expression.Path;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the keys that a WHERE clause can match, so that {@link SelectPlan} can use queries instead of a scan. It
 * expands the condition into alternatives, called branches, each with at most one test for each key attribute. For
 * example, {@code id IN [1, 2] AND day > 5} has the branches {@code id = 1, day > 5} and {@code id = 2, day > 5}.
 *
 * <p>An item that meets the condition passes all tests of some branch. The reverse need not hold, so the condition is
 * still applied as a filter.
 */
final class Branches {
    static final int MAX_BRANCHES = 256;

    /** One branch without tests. */
    private static final List<Map<String, Condition.Test>> ANY_KEY = List.of(Map.of());

    private final List<String> key;

    Branches(KeySchema key) {
        this.key = key.names();
    }

    /** @throws Refusal if there would be too many */
    List<Map<String, Condition.Test>> of(Condition condition) {
        return switch (condition) {
            case Condition.All all -> all.parts().stream().map(this::of).reduce(ANY_KEY, Branches::product);
            case Condition.Any any -> union(any.parts().stream());
            case Condition.Not not -> ANY_KEY;
            case Condition.Test in
            when in.operator() == Condition.Operator.IN ->
                union(in.operands().stream()
                        .skip(1)
                        .map(value -> new Condition.Test(
                                Condition.Operator.EQUAL, List.of(in.operands().getFirst(), value))));
            case Condition.Test test ->
                KeyCondition.asKeyTest(test) instanceof Condition.Test ofKey
                                && ofKey.operands().getFirst() instanceof Path path
                                && key.contains(path.attribute())
                        ? List.of(Map.of(path.attribute(), ofKey))
                        : ANY_KEY;
        };
    }

    private List<Map<String, Condition.Test>> union(Stream<Condition> parts) {
        List<Map<String, Condition.Test>> all =
                parts.flatMap(part -> of(part).stream()).distinct().toList();
        if (all.stream().anyMatch(Map::isEmpty)) {
            return ANY_KEY;
        }
        checkCount(all.size());
        return all;
    }

    private static List<Map<String, Condition.Test>> product(
            List<Map<String, Condition.Test>> some, List<Map<String, Condition.Test>> others) {
        checkCount(some.size() * others.size());
        List<Map<String, Condition.Test>> all = new ArrayList<>();
        for (Map<String, Condition.Test> one : some) {
            for (Map<String, Condition.Test> other : others) {
                Map<String, Condition.Test> both = new TreeMap<>(one);
                other.forEach((attribute, test) -> both.merge(attribute, test, Branches::narrower));
                all.add(both);
            }
        }
        return all;
    }

    private static void checkCount(int branches) {
        if (branches > MAX_BRANCHES) {
            throw Refusal.invalid("Too many decomposed read operations for a given query. At most " + MAX_BRANCHES
                    + " combinations of keys are allowed");
        }
    }

    /** Returns one test that holds whenever both do. */
    private static Condition.Test narrower(Condition.Test one, Condition.Test other) {
        return between(one, other)
                .or(() -> between(other, one))
                .orElse(other.operator() == Condition.Operator.EQUAL ? other : one);
    }

    private static Optional<Condition.Test> between(Condition.Test lower, Condition.Test upper) {
        boolean areBounds =
                lower.operator().text.startsWith(">") && upper.operator().text.startsWith("<");
        return areBounds
                ? Optional.of(new Condition.Test(
                        Condition.Operator.BETWEEN,
                        List.of(
                                lower.operands().getFirst(),
                                lower.operands().getLast(),
                                upper.operands().getLast())))
                : Optional.empty();
    }
}
