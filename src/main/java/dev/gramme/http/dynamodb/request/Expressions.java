package dev.gramme.http.dynamodb.request;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.expression.Placeholders;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the conditions, updates and projections of one request. A client may give them as expressions, with
 * placeholders such as {@code #name} and {@code :value}, or as {@link LegacyParameters}, but may not mix the two.
 *
 * <p>An operation asks for each expression that it supports, and then calls {@link #checkAllUsed}, because AWS refuses
 * unused placeholders.
 */
public final class Expressions {
    public static final String CONDITION = "ConditionExpression";
    public static final String UPDATE = "UpdateExpression";
    public static final String PROJECTION = "ProjectionExpression";
    public static final String FILTER = "FilterExpression";
    public static final String KEY_CONDITION = "KeyConditionExpression";

    private static final String NAMES = "ExpressionAttributeNames";
    private static final String VALUES = "ExpressionAttributeValues";
    private static final Pattern PLACEHOLDER = Pattern.compile("[#:][A-Za-z0-9_]+");
    private static final int MAX_PLACEHOLDER_BYTES = 255;

    private final Input input;
    private final Placeholders placeholders;
    private long bytes;

    /**
     * @param older the names of the operation's legacy parameters, such as Expected
     * @param newer the names of its expression parameters, such as ConditionExpression
     */
    public Expressions(Input input, List<String> older, List<String> newer) {
        this.input = input;
        List<String> givenOlder = older.stream().filter(input::has).toList();
        List<String> givenNewer = newer.stream().filter(input::has).toList();
        if (!givenOlder.isEmpty() && !givenNewer.isEmpty()) {
            throw Refusal.invalid(
                    "Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {"
                            + String.join(", ", givenOlder) + "} Expression parameters: {"
                            + String.join(", ", givenNewer) + '}');
        }
        if (input.has(NAMES) && givenNewer.isEmpty()) {
            throw Refusal.invalid(NAMES + " can only be specified when using expressions");
        }
        List<String> withValues =
                newer.stream().filter(name -> !name.equals(PROJECTION)).toList();
        boolean hasValues = input.has(VALUES) && !withValues.isEmpty();
        if (hasValues && withValues.stream().noneMatch(input::has)) {
            throw Refusal.invalid(VALUES + " can only be specified when using expressions: "
                    + String.join(" and ", withValues) + (withValues.size() == 1 ? " is" : " are") + " null");
        }
        this.placeholders = new Placeholders(
                read(NAMES, '#', Expressions::name),
                hasValues ? read(VALUES, ':', value -> WireItems.value(value.json())) : Map.of());
    }

    private static String name(Input.Member given) {
        if (given.text().isEmpty()) {
            throw Refusal.invalid("Empty attribute name provided");
        }
        return Item.checkName(given.text());
    }

    private <T> Map<String, T> read(String parameter, char sign, Function<Input.Member, T> reading) {
        Map<String, T> read = new LinkedHashMap<>();
        input.get(parameter).entries().forEach((placeholder, given) -> {
            if (!PLACEHOLDER.matcher(placeholder).matches() || placeholder.charAt(0) != sign) {
                throw Refusal.invalid(parameter + " contains invalid key: Syntax error; key: \"" + placeholder + '"');
            }
            if (placeholder.length() > MAX_PLACEHOLDER_BYTES) {
                throw Refusal.invalid(parameter
                        + " contains invalid key: The expression attribute map contains a key that is too long; size of key: "
                        + placeholder.length());
            }
            try {
                T meant = reading.apply(given);
                bytes += placeholder.length()
                        + (meant instanceof Value value
                                ? value.sizeBytes()
                                : given.text().length());
                read.put(placeholder, meant);
            } catch (Refusal wrong) {
                throw wrong.kind() == Refusal.Kind.VALIDATION
                        ? Refusal.invalid(parameter + " contains invalid value: " + wrong.getMessage() + " for key "
                                + placeholder)
                        : wrong;
            }
        });
        if (bytes > WireItems.MAX_VALUES_BYTES) {
            throw Refusal.invalid(parameter + " exceeds max size");
        }
        if (input.has(parameter) && read.isEmpty()) {
            throw Refusal.invalid(parameter + " must not be empty");
        }
        return read;
    }

    /** @param older the older parameter for the same: Expected, QueryFilter or ScanFilter */
    public @Nullable Condition condition(String parameter, String older) {
        return input.has(parameter)
                ? placeholders.condition(parameter, input.get(parameter).text())
                : LegacyParameters.condition(input, older);
    }

    /** Returns the comparisons of a query's key condition, by attribute name. */
    public Map<String, Condition.Test> keyCondition() {
        return input.has(KEY_CONDITION)
                ? KeyCondition.tests(placeholders.condition(
                        KEY_CONDITION, input.get(KEY_CONDITION).text()))
                : LegacyParameters.keyConditions(input);
    }

    public Update update() {
        return input.has(UPDATE)
                ? placeholders.update(UPDATE, input.get(UPDATE).text())
                : LegacyParameters.update(input);
    }

    public @Nullable Projection projection() {
        return input.has(PROJECTION)
                ? placeholders.projection(PROJECTION, input.get(PROJECTION).text())
                : LegacyParameters.projection(input);
    }

    /** Call this after all expressions were read. */
    public void checkAllUsed() {
        placeholders.checkAllUsed();
    }
}
