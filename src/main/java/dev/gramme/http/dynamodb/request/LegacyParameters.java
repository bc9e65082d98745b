package dev.gramme.http.dynamodb.request;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Operand;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates the parameters that DynamoDB had before expressions, such as {@code Expected} and
 * {@code AttributeUpdates}, into the same conditions, updates and projections. {@link Expressions} falls back to them.
 */
public final class LegacyParameters {
    public static final String ATTRIBUTES = "AttributesToGet";
    static final String EXPECTED = "Expected";
    public static final String JOINED_BY = "ConditionalOperator";
    static final String UPDATES = "AttributeUpdates";
    public static final String KEY_CONDITIONS = "KeyConditions";

    private static final String COMPARISON = "ComparisonOperator";
    private static final String VALUES = "AttributeValueList";
    private static final int ANY_NUMBER = -1;

    /** The comparisons, in the order in which AWS lists them. */
    private enum Comparison {
        IN(Condition.Operator.IN, ANY_NUMBER),
        NULL(Condition.Operator.NOT_EXISTS, 0),
        BETWEEN(Condition.Operator.BETWEEN, 2),
        LT(Condition.Operator.LESS, 1),
        NOT_CONTAINS(Condition.Operator.CONTAINS, 1),
        EQ(Condition.Operator.EQUAL, 1),
        GT(Condition.Operator.GREATER, 1),
        NOT_NULL(Condition.Operator.EXISTS, 0),
        NE(Condition.Operator.NOT_EQUAL, 1),
        LE(Condition.Operator.AT_MOST, 1),
        BEGINS_WITH(Condition.Operator.BEGINS_WITH, 1),
        GE(Condition.Operator.AT_LEAST, 1),
        CONTAINS(Condition.Operator.CONTAINS, 1);

        private final Condition.Operator operator;
        private final int values;

        Comparison(Condition.Operator operator, int values) {
            this.operator = operator;
            this.values = values;
        }

        private boolean takes(Value value) {
            return switch (this) {
                case EQ, NE -> true;
                case BEGINS_WITH -> value instanceof Value.Text || value instanceof Value.Binary;
                case CONTAINS, NOT_CONTAINS ->
                    value instanceof Value.Scalar || value instanceof Value.Bool || value instanceof Value.Null;
                default -> value instanceof Value.Scalar;
            };
        }
    }

    private LegacyParameters() {}

    public static @Nullable Projection projection(Input input) {
        Set<String> names = new LinkedHashSet<>();
        for (Input.Member name :
                input.get(ATTRIBUTES).length(1, Integer.MAX_VALUE).elements()) {
            if (!names.add(name.text())) {
                throw Refusal.invalidParameter("Duplicate value in attribute name: " + name.text());
            }
        }
        input.check();
        return names.isEmpty()
                ? null
                : new Projection(names.stream().map(Path::of).toList());
    }

    /** @param parameter Expected, QueryFilter or ScanFilter */
    public static @Nullable Condition condition(Input input, String parameter) {
        boolean isAny = input.get(JOINED_BY).oneOf("OR", "AND").equals("OR");
        List<Condition> parts = new ArrayList<>();
        input.get(parameter)
                .entries()
                .forEach((attribute, given) -> parts.add(
                        parameter.equals(EXPECTED)
                                ? expected(attribute, given.object())
                                : compared(attribute, given.object())));
        input.check();
        if (input.has(JOINED_BY) && parts.isEmpty()) {
            throw Refusal.invalidParameter(
                    "ConditionalOperator can only be used when Filter or Expected has one or more elements");
        }
        return parts.isEmpty() ? null : isAny ? new Condition.Any(parts) : new Condition.All(parts);
    }

    public static Map<String, Condition.Test> keyConditions(Input input) {
        if (!input.has(KEY_CONDITIONS)) {
            throw Refusal.invalid(
                    "Either the KeyConditions or KeyConditionExpression parameter must be specified in the request.");
        }
        Map<String, Condition.Test> tests = new LinkedHashMap<>();
        input.get(KEY_CONDITIONS)
                .entries()
                .forEach((attribute, given) -> tests.put(
                        attribute,
                        compared(attribute, given.object()).tests().findFirst().orElseThrow()));
        if (tests.isEmpty() || tests.size() > (input.has("IndexName") ? 2 * KeySchema.MAX_OF_ONE_KIND : 2)) {
            throw Refusal.invalid("Conditions can be of length 1 or 2 only");
        }
        return tests;
    }

    private static Condition expected(String attribute, Input given) {
        String forAttribute = " for Attribute: " + attribute;
        if (given.has(VALUES) && (given.has("Value") || !given.has(COMPARISON))) {
            throw Refusal.invalidParameter((given.has("Value")
                            ? "Value and AttributeValueList cannot be used together"
                            : "AttributeValueList can only be used with a ComparisonOperator")
                    + forAttribute);
        }
        if (given.has(COMPARISON)) {
            if (given.has("Exists")) {
                throw Refusal.invalidParameter("Exists and ComparisonOperator cannot be used together" + forAttribute);
            }
            return compared(attribute, given);
        }
        boolean exists = given.get("Exists").flag(true);
        if (exists != given.has("Value")) {
            throw Refusal.invalidParameter((exists
                            ? "Value must be provided when Exists is " + (given.has("Exists") ? "true" : "null")
                            : "Value cannot be used when Exists is false")
                    + forAttribute);
        }
        return exists
                ? test(
                        Comparison.EQ,
                        attribute,
                        List.of(WireItems.value(given.get("Value").json())))
                : test(Comparison.NULL, attribute, List.of());
    }

    private static Condition compared(String attribute, Input given) {
        String name = given.get(COMPARISON)
                .required()
                .oneOf(Arrays.stream(Comparison.values()).map(Comparison::name).toArray(String[]::new));
        given.check();
        Comparison comparison = Comparison.valueOf(name);
        List<Value> values = (given.has("Value")
                        ? List.of(given.get("Value"))
                        : given.get(VALUES).elements())
                .stream().map(value -> WireItems.value(value.json())).toList();
        if (comparison.values == ANY_NUMBER ? values.isEmpty() : values.size() != comparison.values) {
            throw Refusal.invalidParameter("Invalid number of argument(s) for the " + name + " ComparisonOperator");
        }
        checkValues(comparison, values);
        Condition test = test(comparison, attribute, values);
        return comparison == Comparison.NOT_CONTAINS
                ? new Condition.All(List.of(new Condition.Not(test), test(Comparison.NOT_NULL, attribute, List.of())))
                : test;
    }

    private static void checkValues(Comparison comparison, List<Value> values) {
        for (Value value : values) {
            if (!comparison.takes(value)) {
                throw Refusal.invalidParameter("ComparisonOperator " + comparison + " is not valid for " + value.type()
                        + " AttributeValue type");
            }
            if (value.type() != values.getFirst().type()) {
                throw Refusal.invalidParameter("AttributeValues inside AttributeValueList must be of same type");
            }
        }
        if (comparison == Comparison.BETWEEN
                && ((Value.Scalar) values.getFirst()).compareWith((Value.Scalar) values.getLast()) > 0) {
            throw Refusal.invalid(
                    "The BETWEEN condition was provided a range where the lower bound is greater than the upper bound");
        }
    }

    private static Condition test(Comparison comparison, String attribute, List<Value> values) {
        List<Operand> operands = new ArrayList<>(List.of(Path.of(attribute)));
        values.forEach(value -> operands.add(new Operand.Literal(value)));
        return new Condition.Test(comparison.operator, operands);
    }

    public static Update update(Input input) {
        List<Update.Action> actions = new ArrayList<>();
        input.get(UPDATES)
                .entries()
                .forEach((attribute, given) -> actions.add(action(Path.of(attribute), given.object())));
        return new Update(actions, false);
    }

    private static Update.Action action(Path path, Input given) {
        String action = given.get("Action").oneOf("ADD", "DELETE", "PUT");
        given.check();
        if (!given.has("Value")) {
            if (!action.equals("DELETE")) {
                throw Refusal.invalidParameter("Only DELETE action is allowed when no attribute value is specified");
            }
            return new Update.Action(Update.Kind.REMOVE, path, path);
        }
        Value value = WireItems.value(given.get("Value").json());
        if (action.equals("DELETE") && !(value instanceof Value.SetOf)) {
            throw Refusal.invalidParameter("DELETE action with value is not supported for the type " + value.type());
        }
        if (action.equals("ADD")
                && !(value instanceof Value.SetOf || value instanceof Value.Decimal || value instanceof Value.ListOf)) {
            throw Refusal.invalidParameter("ADD action is not supported for the type " + value.type());
        }
        return new Update.Action(
                action.isEmpty() || action.equals("PUT") ? Update.Kind.SET : Update.Kind.valueOf(action),
                path,
                new Operand.Literal(value));
    }
}
