package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The KeyConditionExpression of a DynamoDB Query, such as {@code id = :id AND day > :day}, checked against the key of a
 * table or an index. It selects one partition key, and perhaps a range of sort keys.
 *
 * <p>Either key may consist of several attributes. A query must fix all attributes of the partition key, may fix the
 * first ones of the sort key, and may test the next one for a range.
 *
 * @param equal the values of the key's first attributes: all of the partition key, and never the last of the sort key
 * @param range the values of the next attribute
 */
public record KeyCondition(KeySchema key, List<Value.Scalar> equal, Interval range) {
    private static final Set<Condition.Operator> OF_RANGES = EnumSet.of(
            Condition.Operator.EQUAL,
            Condition.Operator.LESS,
            Condition.Operator.AT_MOST,
            Condition.Operator.GREATER,
            Condition.Operator.AT_LEAST,
            Condition.Operator.BETWEEN,
            Condition.Operator.BEGINS_WITH);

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
                        .orElseThrow(() -> Refusal.invalid("Query condition missed key schema element: "
                                + attribute.name() + ruleFor(attribute, key))))
                .toList();
        if (!tests.values().stream().map(Condition.Test::operator).allMatch(OF_RANGES::contains)) {
            throw Refusal.invalid("Attempted conditional constraint is not an indexable operation");
        }
        int equalities = Math.max(hashes, inOrder.size() - 1);
        for (int i = 0; i < equalities; i++) {
            if (inOrder.get(i).operator() != Condition.Operator.EQUAL) {
                throw Refusal.invalid("Query key condition not supported" + ruleFor(tested.get(i), key));
            }
        }
        if (tests.size() > inOrder.size()) {
            throw Refusal.invalid("Query key condition not supported");
        }
        for (int i = 0; i < tested.size(); i++) {
            checkLiterals(inOrder.get(i), tested.get(i), key);
        }
        List<Value.Scalar> equal = inOrder.stream()
                .limit(equalities)
                .map(test -> (Value.Scalar) test.operands().getLast().required(Item.EMPTY))
                .toList();
        return new KeyCondition(key, equal, inOrder.size() > hashes ? Interval.of(inOrder.getLast()) : Interval.ALL);
    }

    /** Explains what a key of several attributes asks of this one. Other keys get just AWS's message. */
    private static String ruleFor(KeySchema.Attribute attribute, KeySchema key) {
        if (!key.isComposite()) {
            return "";
        }
        String which = key.hashes().contains(attribute)
                ? "HASH attribute"
                : "RANGE attribute before the last one that is tested";
        return ". Each " + which + " needs an equality condition, and " + attribute.name() + " has none";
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
        return equal.getFirst();
    }

    /** @throws Refusal unless the attribute could have the values with which the test compares it */
    public static void checkLiterals(Condition.Test test, KeySchema.Attribute attribute, KeySchema key) {
        for (Operand operand : test.operands().subList(1, test.operands().size())) {
            Value value = operand.required(Item.EMPTY);
            if (value.type() != attribute.type()) {
                throw Refusal.invalidParameter("Condition parameter type does not match schema type");
            }
            key.checkValues(Item.EMPTY.with(attribute.name(), value));
        }
    }

    /** The values of the partition key's attributes. */
    public List<Value.Scalar> hashes() {
        return equal.subList(0, key.hashes().size());
    }

    /** The values of the sort key's attributes before the one with the {@link #range}. */
    public List<Value.Scalar> fixed() {
        return equal.subList(key.hashes().size(), equal.size());
    }

    public boolean holdsFor(Item item) {
        List<KeySchema.Attribute> attributes = key.attributes();
        for (int i = 0; i < equal.size(); i++) {
            if (!equal.get(i).equals(attributes.get(i).of(item))) {
                return false;
            }
        }
        return key.ranges().isEmpty()
                || (attributes.get(equal.size()).of(item) instanceof Value.Scalar value && range.contains(value));
    }

    /** Whether a read in this direction has passed all selected sort keys when it reaches that of the item. */
    public boolean endsBefore(Item item, boolean backwards) {
        List<KeySchema.Attribute> attributes = key.attributes();
        for (int i = key.hashes().size(); i <= equal.size() && i < attributes.size(); i++) {
            Interval selected = i < equal.size() ? Interval.of(equal.get(i)) : range;
            Value.Scalar value = Objects.requireNonNull(attributes.get(i).of(item));
            if (!selected.contains(value)) {
                boolean isAboveItem = selected.from().compareWith(Interval.Cut.before(value)) > 0;
                return selected.isEmpty() || isAboveItem == backwards;
            }
        }
        return false;
    }

    /** Returns the attributes that have the same value in all items that the condition selects. */
    public Item constants() {
        return keyWith(range.only());
    }

    /** Returns the last key that the condition allows, as far as it names one. */
    public Item lastKey(boolean backwards) {
        return keyWith(backwards ? range.lowest() : range.highest());
    }

    private Item keyWith(Value.@Nullable Scalar next) {
        List<String> names = key.names();
        Item item = next == null ? Item.EMPTY : Item.EMPTY.with(names.get(equal.size()), next);
        for (int i = 0; i < equal.size(); i++) {
            item = item.with(names.get(i), equal.get(i));
        }
        return item;
    }
}
