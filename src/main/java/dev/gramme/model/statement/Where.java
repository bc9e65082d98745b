package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.expression.Path;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The WHERE clause of a PartiQL statement; a missing one always holds. Statements that address a single item split it
 * with {@link #oneItem} into that item's key and a condition.
 */
public record Where(Condition condition) {
    /** A key, and the further conditions on its item. */
    public record OneItem(Item key, List<Condition> rest) {
        /** UPDATE and EXISTS need the item. */
        public Condition existsAndMatches() {
            return new Condition.All(Stream.concat(Stream.of(new Condition.Not(isMissing(key))), rest.stream())
                    .toList());
        }

        /** DELETE succeeds without an item. Returns null if it always does. */
        public @Nullable Condition isMissingOrMatches() {
            return rest.isEmpty() ? null : new Condition.Any(List.of(isMissing(key), new Condition.All(rest)));
        }
    }

    private static Condition isMissing(Item key) {
        return isMissing(key.attributes().keySet().iterator().next());
    }

    public static Condition isMissing(String attribute) {
        return new Condition.Test(Condition.Operator.NOT_EXISTS, List.of(Path.of(attribute)));
    }

    /**
     * @throws Refusal with the message {@code otherwise}, unless the clause has an equality for each attribute of the
     *     key
     */
    public OneItem oneItem(KeySchema schema, String otherwise) {
        Item key = Item.EMPTY;
        List<Condition> rest = new ArrayList<>();
        for (Condition part : conjuncts(condition).toList()) {
            if (part instanceof Condition.Test test
                    && test.operator() == Condition.Operator.EQUAL
                    && KeyCondition.asKeyTest(test) instanceof Condition.Test equality
                    && equality.operands().getFirst() instanceof Path path
                    && schema.names().contains(path.attribute())
                    && key.get(path.attribute()) == null) {
                key = key.with(path.attribute(), equality.operands().getLast().required(Item.EMPTY));
            } else {
                rest.add(part);
            }
        }
        if (key.attributes().size() < schema.names().size()) {
            throw Refusal.invalid(otherwise);
        }
        return new OneItem(key, rest);
    }

    private static Stream<Condition> conjuncts(Condition condition) {
        return condition instanceof Condition.All all
                ? all.parts().stream().flatMap(Where::conjuncts)
                : Stream.of(condition);
    }
}
