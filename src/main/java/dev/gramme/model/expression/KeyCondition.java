package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The KeyConditionExpression of a DynamoDB Query, such as {@code id = :id AND day > :day}, checked against the key of a
 * table or an index. It selects one partition key, and perhaps a range of sort keys, whose bounds {@link #from} and
 * {@link #to} return as bytes.
 *
 * <p>Either key may consist of several attributes. A query must fix all attributes of the partition key, may fix the
 * first ones of the sort key, and may test the next one for a range.
 *
 * @param hashes the values of the partition key's attributes
 * @param fixed the values of the sort key's attributes before the one that {@code range} tests
 * @param range a test of an attribute of the sort key against literals; null for all
 * @param whole all of it as one ordinary condition, which can be tested on an item
 */
public record KeyCondition(
        List<Value.Scalar> hashes, List<Value.Scalar> fixed, Condition.@Nullable Test range, Condition whole) {
    private static final Set<Condition.Operator> OF_RANGES = EnumSet.of(
            Condition.Operator.EQUAL,
            Condition.Operator.LESS,
            Condition.Operator.AT_MOST,
            Condition.Operator.GREATER,
            Condition.Operator.AT_LEAST,
            Condition.Operator.BETWEEN,
            Condition.Operator.BEGINS_WITH);

    /** Says which bytes the sort keys have that stand for a value. */
    public interface Order {
        /** Returns the lowest bytes of this value. */
        Bytes first(Value.Scalar value);

        /** Returns the lowest bytes above those of this value. */
        Bytes behind(Value.Scalar value);

        /** Returns the lowest bytes above those of all values that begin with this one; null if there are none. */
        @Nullable
        Bytes behindPrefix(Value.Scalar prefix);
    }

    /**
     * Returns the tests of a KeyConditionExpression by their attributes.
     *
     * @throws Refusal if no key could have this condition
     */
    public static Map<String, Condition.Test> tests(Condition condition) {
        checkOperators(condition);
        Map<String, Condition.Test> tests = new LinkedHashMap<>();
        condition.tests().map(KeyCondition::withPathFirst).forEach(test -> {
            if (tests.put(test.attributes().findFirst().orElseThrow(), test) != null) {
                throw Refusal.invalid(
                        "Invalid KeyConditionExpression: KeyConditionExpressions must only contain one condition per key");
            }
        });

        return tests;
    }

    private static void checkOperators(Condition condition) {
        switch (condition) {
            case Condition.All all -> all.parts().forEach(KeyCondition::checkOperators);
            case Condition.Any any -> throw invalidOperator("OR");
            case Condition.Not not -> throw invalidOperator("NOT");
            case Condition.Test test -> {
                if (!OF_RANGES.contains(test.operator())) {
                    throw invalidOperator(test.operator().text);
                }
            }
        }
    }

    private static Refusal invalidOperator(String operator) {
        return Refusal.invalid("Invalid operator used in KeyConditionExpression: " + operator);
    }

    private static Condition.Test withPathFirst(Condition.Test test) {
        List<Operand> operands = test.operands();
        if (operands.stream().anyMatch(Operand.Size.class::isInstance)) {
            throw Refusal.invalid("KeyConditionExpressions cannot contain nested operations");
        }
        if (operands.stream()
                .anyMatch(
                        operand -> operand instanceof Path path && path.steps().size() > 1)) {
            throw Refusal.invalid("KeyConditionExpressions cannot have conditions on nested attributes");
        }
        long paths = test.attributes().count();
        String invalid = "Invalid condition in KeyConditionExpression: ";
        if (paths != 1) {
            throw Refusal.invalid(invalid
                    + (paths == 0 ? "No key attribute specified" : "Multiple attribute names used in one condition"));
        }
        if (operands.getFirst() instanceof Path) {
            return test;
        }
        if (!test.operator().isComparison()) {
            throw Refusal.invalid(
                    invalid + test.operator().text + " operator must have the key attribute as its first operand");
        }
        return new Condition.Test(test.operator().mirrored(), operands.reversed());
    }

    /** @throws Refusal unless the tests are about this key */
    public static KeyCondition of(Map<String, Condition.Test> tests, KeySchema key) {
        checkCount(tests.size(), key.names().size());
        // The tests must be of the first attributes of the key, without a gap.
        int hashes = key.hashes().size();
        List<KeySchema.Attribute> tested = key.attributes()
                .subList(0, Math.clamp(tests.size(), hashes, key.names().size()));
        List<Condition.Test> inOrder = tested.stream()
                .map(attribute -> Optional.ofNullable(tests.get(attribute.name()))
                        .orElseThrow(() ->
                                Refusal.invalid("Query condition missed key schema element: " + attribute.name())))
                .toList();
        if (!tests.values().stream().map(Condition.Test::operator).allMatch(OF_RANGES::contains)) {
            throw Refusal.invalid("Attempted conditional constraint is not an indexable operation");
        }
        int equalities = Math.max(hashes, inOrder.size() - 1);
        if (tests.size() > inOrder.size()
                || inOrder.stream().limit(equalities).anyMatch(test -> test.operator() != Condition.Operator.EQUAL)) {
            throw Refusal.invalid("Query key condition not supported");
        }
        for (int i = 0; i < tested.size(); i++) {
            checkLiterals(inOrder.get(i), tested.get(i), key);
        }
        List<Value.Scalar> values =
                inOrder.stream().map(test -> literal(test, 1)).toList();
        return new KeyCondition(
                values.subList(0, hashes),
                values.subList(hashes, equalities),
                inOrder.size() > hashes ? inOrder.getLast() : null,
                new Condition.All(List.copyOf(tests.values())));
    }

    /** Returns the test with its attribute first if a query could have it; null otherwise. */
    public static Condition.@Nullable Test asKeyTest(Condition.Test test) {
        try {
            return tests(test).values().iterator().next();
        } catch (Refusal notOfKeys) {
            return null;
        }
    }

    /** @throws Refusal if there are far too many conditions. Two for one attribute have another error */
    public static void checkCount(int conditions, int attributes) {
        if (conditions > Math.max(2, attributes)) {
            throw Refusal.invalid("Invalid KeyConditionExpression: The number of query conditions (" + conditions
                    + ") exceeds the number of key attributes defined in the schema (" + attributes + ")");
        }
    }

    /** The first value of the partition key. */
    public Value.Scalar hash() {
        return hashes.getFirst();
    }

    private static void checkLiterals(Condition.Test test, KeySchema.Attribute attribute, KeySchema key) {
        for (Operand operand : test.operands().subList(1, test.operands().size())) {
            Value value = operand.required(Item.EMPTY);
            if (value.type() != attribute.type()) {
                throw Refusal.invalidParameter("Condition parameter type does not match schema type");
            }
            key.checkValues(Item.EMPTY.with(attribute.name(), value));
        }
    }

    private static Value.Scalar literal(Condition.Test test, int position) {
        return (Value.Scalar) test.operands().get(position).required(Item.EMPTY);
    }

    /** Returns the lowest sort key of the range; empty for all. */
    public Bytes from(Order order) {
        return range == null
                ? Bytes.EMPTY
                : switch (range.operator()) {
                    case LESS, AT_MOST -> Bytes.EMPTY;
                    case GREATER -> order.behind(literal(range, 1));
                    default -> order.first(literal(range, 1));
                };
    }

    /** Returns the first sort key above the range; null for all. */
    public @Nullable Bytes to(Order order) {
        return range == null
                ? null
                : switch (range.operator()) {
                    case GREATER, AT_LEAST -> null;
                    case LESS -> order.first(literal(range, 1));
                    case BEGINS_WITH -> order.behindPrefix(literal(range, 1));
                    default -> order.behind(literal(range, range.operands().size() - 1));
                };
    }
}
