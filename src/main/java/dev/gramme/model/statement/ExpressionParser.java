package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Operand;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.SemanticChecks;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the conditions and assignments of a PartiQL statement into the same syntax trees as DynamoDB's expressions.
 * Syntax errors throw at once; other errors are noted in {@code checks}, and reported after the whole statement.
 *
 * <pre>
 * condition   = conjunction { OR conjunction }
 * conjunction = negation { AND negation }
 * negation    = NOT negation | predicate [ truth ] | boolean ( "=" | "&lt;&gt;" ) predicate | operand test
 * predicate   = "(" condition ")" | call
 * truth       = ( "=" | "&lt;&gt;" | IS [ NOT ] ) boolean
 * test        = comparator operand | [ NOT ] BETWEEN operand AND operand
 *             | [ NOT ] IN ( "[" operands "]" | "(" operands ")" ) | IS [ NOT ] ( MISSING | type )
 * assignment  = path "=" ( ( set_add | set_delete ) "(" path "," value ")" | sum )
 * sum         = operand [ ( "+" | "-" ) operand ]
 * operand     = value | path | call | "(" operand ")"
 * path        = name { "." name | "[" digits "]" | "[" 'text' "]" }
 * </pre>
 */
final class ExpressionParser {
    private static final Pattern INFIX = Pattern.compile("(?i)[<>]=?|=|<>|!=|BETWEEN|IN|IS|NOT");

    private final Lexer tokens;
    private final ValueParser values;
    private final SemanticChecks checks;

    ExpressionParser(Lexer tokens, ValueParser values, SemanticChecks checks) {
        this.tokens = tokens;
        this.values = values;
        this.checks = checks;
    }

    Condition condition() {
        List<Condition> parts = tokens.separated("OR", this::conjunction);
        return parts.size() == 1 ? parts.getFirst() : new Condition.Any(parts);
    }

    private Condition conjunction() {
        List<Condition> parts = tokens.separated("AND", this::negation);
        return parts.size() == 1 ? parts.getFirst() : new Condition.All(parts);
    }

    private Condition negation() {
        if (tokens.take("NOT")) {
            return new Condition.Not(tokens.nested(this::negation));
        }
        if (isAtPredicate()) {
            return withTruthTest(predicate());
        }
        Operand first = operand(false);
        if (tokens.take("IS")) {
            return negatedIf(tokens.take("NOT"), typeTest(first));
        }
        if (takeComparator() instanceof Condition.Operator operator) {
            return isAtPredicate()
                    ? compared(predicate(), operator, first)
                    : checks.test(operator, List.of(first, operand(false)));
        }
        return negatedIf(tokens.take("NOT"), membership(first));
    }

    private Condition.@Nullable Operator takeComparator() {
        Condition.Operator operator = Condition.Operator.written(tokens.peek(0).replace("!=", "<>"));
        if (operator == null || !operator.isComparison()) {
            return null;
        }
        tokens.take();
        return operator;
    }

    /** Parentheses may also enclose an operand, but that has no test in it. */
    private boolean isAtPredicate() {
        return tokens.peek(0).equals("(")
                ? IntStream.range(1, tokens.lengthOfParentheses())
                        .anyMatch(ahead -> isTestCall(ahead)
                                || INFIX.matcher(tokens.peek(ahead)).matches())
                : isTestCall(0);
    }

    private boolean isTestCall(int ahead) {
        return tokens.peek(ahead + 1).equals("(")
                && Condition.Operator.written(tokens.peek(ahead).toLowerCase(Locale.ROOT))
                        instanceof Condition.Operator operator
                && operator.isFunction();
    }

    private Condition predicate() {
        return tokens.peek(0).equals("(")
                ? tokens.between("(", this::condition, ")")
                : checks.conditionCall(function(), arguments(false));
    }

    private Condition withTruthTest(Condition predicate) {
        if (tokens.take("IS")) {
            return negatedIf(tokens.take("NOT"), compared(predicate, Condition.Operator.EQUAL, operand(false)));
        }
        return takeComparator() instanceof Condition.Operator operator
                ? compared(predicate, operator, operand(false))
                : predicate;
    }

    private static Condition compared(Condition predicate, Condition.Operator operator, Operand other) {
        boolean isEqual = operator == Condition.Operator.EQUAL;
        if (other instanceof Operand.Literal(Value.Bool(boolean isTrue))
                && (isEqual || operator == Condition.Operator.NOT_EQUAL)) {
            return negatedIf(isEqual != isTrue, predicate);
        }
        throw Lexer.malformed("A condition can be compared only with true or false, by = or <>");
    }

    private static Condition negatedIf(boolean isNegated, Condition condition) {
        return isNegated ? new Condition.Not(condition) : condition;
    }

    private Condition membership(Operand first) {
        if (tokens.take("BETWEEN")) {
            Operand lower = operand(false);
            tokens.expect("AND");
            return checks.test(Condition.Operator.BETWEEN, List.of(first, lower, operand(false)));
        }
        if (!tokens.take("IN")) {
            throw tokens.expected("a comparison");
        }
        List<Operand> operands = new ArrayList<>(List.of(first));
        operands.addAll(tokens.peek(0).equals("(") ? operands("(", false, ")") : operands("[", false, "]"));
        return checks.test(Condition.Operator.IN, operands);
    }

    private Condition typeTest(Operand operand) {
        if (tokens.take("MISSING")) {
            return checks.test(Condition.Operator.NOT_EXISTS, List.of(operand));
        }
        Value.Type type = switch (tokens.peek(0).toUpperCase(Locale.ROOT)) {
            case "NULL" -> Value.Type.NULL;
            case "STRING" -> Value.Type.S;
            case "NUMBER", "NUMERIC", "DECIMAL" -> Value.Type.N;
            case "BINARY", "BLOB" -> Value.Type.B;
            case "BOOLEAN", "BOOL" -> Value.Type.BOOL;
            case "LIST" -> Value.Type.L;
            case "MAP", "TUPLE", "STRUCT" -> Value.Type.M;
            default -> throw tokens.expected("MISSING, NULL or a type");
        };
        tokens.take();
        return checks.test(
                Condition.Operator.HAS_TYPE, List.of(operand, new Operand.Literal(new Value.Text(type.name()))));
    }

    Update.Action assignment() {
        Path path = path();
        tokens.expect("=");
        String function = function();
        if (!function.equals("set_add") && !function.equals("set_delete")) {
            return new Update.Action(Update.Kind.SET, path, sum());
        }
        List<Operand> arguments = arguments(true);
        if (arguments.size() != 2
                || !arguments.getFirst().equals(path)
                || !(arguments.getLast() instanceof Operand.Literal(Value.SetOf elements))) {
            throw Refusal.invalid("The first argument to " + function.toUpperCase(Locale.ROOT)
                    + " must equal the assignment value, and the second must be a set");
        }
        return new Update.Action(
                function.equals("set_add") ? Update.Kind.ADD : Update.Kind.DELETE, path, new Operand.Literal(elements));
    }

    private Operand sum() {
        Operand first = operand(true);
        boolean subtracts = tokens.take("-");
        return subtracts || tokens.take("+") ? checks.sum(first, operand(true), subtracts) : first;
    }

    /** Returns the function whose call is next; empty if none is. */
    private String function() {
        return tokens.isAtWord() && tokens.peek(1).equals("(") ? tokens.peek(0).toLowerCase(Locale.ROOT) : "";
    }

    /** Takes a whole call. */
    private List<Operand> arguments(boolean isUpdate) {
        tokens.take();
        return operands("(", isUpdate, ")");
    }

    private List<Operand> operands(String opening, boolean isUpdate, String closing) {
        return tokens.between(opening, () -> tokens.separated(",", () -> operand(isUpdate)), closing);
    }

    private Operand operand(boolean isUpdate) {
        if (tokens.peek(0).equals("(")) {
            return tokens.between("(", () -> isUpdate ? sum() : operand(false), ")");
        }
        if (!function().isEmpty()) {
            return checks.operandCall(function(), arguments(isUpdate), isUpdate);
        }
        if (tokens.isAtName()) {
            return path();
        }
        Value value = values.value();
        Item.EMPTY.with("", value).checkDepth();
        return new Operand.Literal(value);
    }

    Path path() {
        List<Path.Step> steps = new ArrayList<>(Path.of(tokens.name()).steps());
        while (tokens.peek(0).equals(".") || tokens.peek(0).equals("[")) {
            steps.add(
                    tokens.take(".")
                            ? new Path.Name(Item.checkName(tokens.name()))
                            : tokens.between("[", this::subscript, "]"));
        }
        if (steps.size() > Item.MAX_DEPTH) {
            checks.broken("The document path has too many nesting levels; nesting levels: " + steps.size());
        }
        return new Path(steps);
    }

    private Path.Step subscript() {
        if (tokens.peek(0).startsWith("'")) {
            return new Path.Name(Item.checkName(tokens.quoted()));
        }
        if (!tokens.peek(0).matches("[0-9]{1,9}")) {
            throw tokens.expected("a position in a list");
        }
        return new Path.Position(Integer.parseInt(tokens.take()));
    }
}
