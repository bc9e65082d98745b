package dev.gramme.model.expression;

import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for parsing the expressions of one request. It holds their ExpressionAttributeNames ({@code #name})
 * and ExpressionAttributeValues ({@code :value}), and notes which are used, because DynamoDB refuses a request with
 * unused ones.
 */
public final class Placeholders {
    private final Map<String, String> names;
    private final Map<String, Value> values;
    private final Set<String> used = new HashSet<>();

    public Placeholders(Map<String, String> names, Map<String, Value> values) {
        this.names = names;
        this.values = values;
    }

    /**
     * Parses a condition. Like {@link #update} and {@link #projection}, it throws a {@link Refusal} if the text is
     * invalid.
     *
     * @param parameter the name of the expression in error messages, such as FilterExpression
     */
    public Condition condition(String parameter, String text) {
        return new Parser(parameter, text, this).whole(Parser::condition);
    }

    public Update update(String parameter, String text) {
        return new Parser(parameter, text, this).whole(Parser::update);
    }

    public Projection projection(String parameter, String text) {
        return new Parser(parameter, text, this).whole(Parser::projection);
    }

    @Nullable
    String name(String placeholder) {
        used.add(placeholder);
        return names.get(placeholder);
    }

    @Nullable
    Value value(String placeholder) {
        used.add(placeholder);
        return values.get(placeholder);
    }

    /** Call this after all expressions were read. */
    public void checkAllUsed() {
        checkUsed("ExpressionAttributeNames", names.keySet());
        checkUsed("ExpressionAttributeValues", values.keySet());
    }

    private void checkUsed(String parameter, Set<String> given) {
        List<String> unused = given.stream()
                .filter(placeholder -> !used.contains(placeholder))
                .toList();
        if (!unused.isEmpty()) {
            throw Refusal.invalid("Value provided in " + parameter + " unused in expressions: keys: {"
                    + String.join(", ", unused) + '}');
        }
    }
}
