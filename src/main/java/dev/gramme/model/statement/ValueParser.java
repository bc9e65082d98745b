package dev.gramme.model.statement;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Parses the literals of a PartiQL statement into DynamoDB values. Each {@code ?} stands for the next of the request's
 * parameters, and double angle brackets enclose a set, which PartiQL calls a bag.
 *
 * <pre>
 * value  = 'text' | [ sign ] number | TRUE | FALSE | NULL | "?"
 *        | "[" [ values ] "]" | "{" [ member { "," member } ] "}" | "&lt;&lt;" values "&gt;&gt;"
 * member = value ":" value
 * </pre>
 */
final class ValueParser {
    private static final Pattern NUMBER = Pattern.compile("\\.?[0-9].*");

    private final Lexer tokens;
    private final Iterator<Value> parameters;

    ValueParser(Lexer tokens, List<Value> parameters) {
        this.tokens = tokens;
        this.parameters = parameters.iterator();
    }

    Value value() {
        if (tokens.peek(0).startsWith("'")) {
            return new Value.Text(tokens.quoted());
        }
        if (tokens.take("NULL")) {
            return new Value.Null();
        }
        if (tokens.take("?")) {
            requireParameters(parameters.hasNext());
            return parameters.next();
        }
        return switch (tokens.peek(0).toUpperCase(Locale.ROOT)) {
            case "TRUE", "FALSE" -> new Value.Bool(Boolean.parseBoolean(tokens.take()));
            case "[" -> new Value.ListOf(elements("[", this::value, "]"));
            case "{" -> map(elements("{", this::member, "}"));
            case "<<" -> set(elements("<<", this::value, ">>"));
            default -> number();
        };
    }

    void checkAllParametersUsed() {
        requireParameters(!parameters.hasNext());
    }

    private static void requireParameters(boolean match) {
        if (!match) {
            throw Refusal.invalid("Number of parameters in request and statement don't match.");
        }
    }

    private Value number() {
        String sign = tokens.peek(0).equals("-") || tokens.peek(0).equals("+") ? tokens.take() : "";
        if (!NUMBER.matcher(tokens.peek(0)).matches()) {
            throw tokens.expected("a value");
        }
        return Value.Decimal.parse(sign + tokens.take());
    }

    private <T> List<T> elements(String opening, Supplier<T> rule, String closing) {
        return tokens.between(
                opening, () -> tokens.peek(0).equals(closing) ? List.<T>of() : tokens.separated(",", rule), closing);
    }

    private Map.Entry<String, Value> member() {
        if (tokens.isAtName() || !(value() instanceof Value.Text(String name))) {
            throw Lexer.malformed("The names in a map must be strings in single quotes");
        }
        tokens.expect(":");
        return Map.entry(name.isEmpty() ? name : Item.checkName(name), value());
    }

    private static Item map(List<Map.Entry<String, Value>> members) {
        Map<String, Value> attributes = new LinkedHashMap<>();
        for (Map.Entry<String, Value> member : members) {
            if (attributes.put(member.getKey(), member.getValue()) != null) {
                throw Refusal.invalid("Duplicate keys in a map: " + member.getKey());
            }
        }
        return new Item(attributes);
    }

    private static Value set(List<Value> elements) {
        if (elements.isEmpty()) {
            throw Refusal.invalid("Empty bags are not supported");
        }
        Value.Type type = elements.getFirst().type();
        Set<Value.Scalar> set = new LinkedHashSet<>();
        for (Value element : elements) {
            if (!(element instanceof Value.Scalar scalar) || scalar.type() != type) {
                throw Refusal.invalid(
                        "Unsupported data type in Bag. A set has only strings, only numbers, or only binary values");
            }
            if (!set.add(scalar)) {
                throw Refusal.invalidParameter("Input collection contains duplicates");
            }
        }
        return new Value.SetOf(Value.Type.valueOf(type + "S"), set);
    }
}
