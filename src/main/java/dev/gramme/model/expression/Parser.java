package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses one expression of DynamoDB's API (a condition, an update or a projection) by recursive descent.
 *
 * <pre>
 * condition   = conjunction { OR conjunction }
 * conjunction = negation { AND negation }
 * negation    = NOT negation | "(" condition ")" | call | test
 * test        = operand ( comparator operand | BETWEEN operand AND operand | IN "(" operands ")" )
 * update      = clause { clause }
 * clause      = SET assignment { "," assignment } | REMOVE projection
 *             | ( ADD | DELETE ) path :value { "," path :value }
 * assignment  = path "=" operand [ ( "+" | "-" ) operand ]
 * projection  = path { "," path }
 * operands    = operand { "," operand }
 * operand     = :value | path | call | "(" operand ")"
 * call        = word "(" operands ")"
 * path        = name { "." name | "[" digits "]" }
 * name        = word | #name
 * </pre>
 *
 * <p>A syntax error takes precedence, so the parser only notes other errors in its {@link SemanticChecks}, and reads
 * on.
 */
final class Parser {
    /** Keeps the recursion within the stack of an event loop. */
    private static final int MAX_NESTING = 200;

    private final Tokens tokens;
    private final Placeholders placeholders;
    private final SemanticChecks checks = new SemanticChecks();
    private boolean isUpdate;
    private int nesting;

    Parser(String parameter, String text, Placeholders placeholders) {
        this.tokens = new Tokens(parameter, text);
        this.placeholders = placeholders;
    }

    /** Reads all of the text by one of the rules {@link #condition}, {@link #update} and {@link #projection}. */
    <T> T whole(Function<Parser, T> rule) {
        T read = rule.apply(this);
        if (!tokens.isAtEnd()) {
            throw tokens.syntaxError();
        }
        String broken = checks.firstBroken();
        if (broken != null) {
            throw tokens.invalid(broken);
        }
        return read;
    }

    private <T> List<T> separated(String separator, Supplier<T> rule) {
        List<T> all = new ArrayList<>();
        do {
            all.add(rule.get());
        } while (tokens.take(separator));
        return all;
    }

    private <T> T nested(Supplier<T> rule) {
        if (++nesting > MAX_NESTING) {
            throw tokens.invalid("The expression has too many nesting levels; nesting levels: " + nesting);
        }
        T read = rule.get();
        nesting--;
        return read;
    }

    private <T> T inParentheses(Supplier<T> rule) {
        tokens.expect("(");
        if (tokens.peek(0).equals("(") && tokens.behindParentheses().equals(")")) {
            checks.broken("The expression has redundant parentheses;");
        }
        T read = nested(rule);
        tokens.expect(")");
        return read;
    }

    Condition condition() {
        List<Condition> parts = separated("OR", this::conjunction);
        return parts.size() == 1 ? parts.getFirst() : new Condition.Any(parts);
    }

    private Condition conjunction() {
        List<Condition> parts = separated("AND", this::negation);
        return parts.size() == 1 ? parts.getFirst() : new Condition.All(parts);
    }

    private Condition negation() {
        if (tokens.take("NOT")) {
            return new Condition.Not(nested(this::negation));
        }
        boolean isInParentheses = tokens.peek(0).equals("(");
        if ((!isInParentheses && !tokens.isAtCall()) || infix(tokens.behindParentheses()) != null) {
            return test();
        }
        return isInParentheses
                ? inParentheses(this::condition)
                : checks.conditionCall(tokens.take(), inParentheses(this::operands));
    }

    private static Condition.@Nullable Operator infix(String token) {
        return Condition.Operator.written(token.toUpperCase(Locale.ROOT));
    }

    private Condition test() {
        List<Operand> operands = new ArrayList<>(List.of(operand()));
        Condition.Operator operator = infix(tokens.peek(0));
        if (operator == null) {
            throw tokens.syntaxError();
        }
        tokens.take();
        operands.addAll(operator == Condition.Operator.IN ? inParentheses(this::operands) : List.of(operand()));
        if (operator == Condition.Operator.BETWEEN) {
            tokens.expect("AND");
            operands.add(operand());
        }
        return checks.test(operator, operands);
    }

    Update update() {
        isUpdate = true;
        List<Update.Action> actions = new ArrayList<>();
        do {
            Update.Kind kind = Arrays.stream(Update.Kind.values())
                    .filter(each -> each.name().equalsIgnoreCase(tokens.peek(0)))
                    .findFirst()
                    .orElseThrow(tokens::syntaxError);
            tokens.take();
            if (actions.stream().anyMatch(action -> action.kind() == kind)) {
                checks.broken("The \"" + kind + "\" section can only be used once in an update expression;");
            }
            actions.addAll(separated(",", () -> action(kind)));
        } while (!tokens.isAtEnd());
        Update update = new Update(actions, true);
        checks.broken(Path.clash(update.paths()));
        return update;
    }

    private Update.Action action(Update.Kind kind) {
        Path path = path();
        return new Update.Action(
                kind,
                path,
                switch (kind) {
                    case SET -> {
                        tokens.expect("=");
                        yield sum();
                    }
                    case REMOVE -> path;
                    case ADD, DELETE -> checks.addedOrDeleted(kind, value());
                });
    }

    private Operand sum() {
        Operand first = operand();
        boolean subtracts = tokens.take("-");
        return subtracts || tokens.take("+") ? checks.sum(first, operand(), subtracts) : first;
    }

    Projection projection() {
        List<Path> paths = separated(",", this::path);
        checks.broken(Path.clash(paths));
        return new Projection(paths);
    }

    private List<Operand> operands() {
        return separated(",", this::operand);
    }

    private Operand operand() {
        if (tokens.peek(0).equals("(")) {
            return inParentheses(isUpdate ? this::sum : this::operand);
        }
        if (tokens.isAtCall()) {
            return checks.operandCall(tokens.take(), inParentheses(this::operands), isUpdate);
        }
        return tokens.isAtPlaceholder(':') ? value() : path();
    }

    private Operand value() {
        if (!tokens.isAtPlaceholder(':')) {
            throw tokens.syntaxError();
        }
        String placeholder = tokens.take();
        Value value = placeholders.value(placeholder);
        if (value == null) {
            checks.broken(
                    "An expression attribute value used in expression is not defined; attribute value: " + placeholder);
        }
        return new Operand.Literal(value == null ? new Value.Null() : value);
    }

    private Path path() {
        List<Path.Step> steps = new ArrayList<>(List.of(name()));
        for (boolean isName = tokens.take("."); isName || tokens.take("["); isName = tokens.take(".")) {
            steps.add(isName ? name() : position());
        }
        if (steps.size() > Item.MAX_DEPTH) {
            checks.broken("The document path has too many nesting levels; nesting levels: " + steps.size());
        }
        return new Path(steps);
    }

    private Path.Step name() {
        if (tokens.isAtPlaceholder('#')) {
            String placeholder = tokens.take();
            String name = placeholders.name(placeholder);
            if (name == null) {
                checks.broken("An expression attribute name used in the document path is not defined; attribute name: "
                        + placeholder);
            }
            return new Path.Name(name == null ? placeholder : name);
        }
        if (!tokens.isAtWord()) {
            throw tokens.syntaxError();
        }
        String word = tokens.take();
        if (ReservedWords.has(word)) {
            checks.broken("Attribute name is a reserved keyword; reserved keyword: " + word);
        }
        return new Path.Name(word);
    }

    private Path.Step position() {
        if (!tokens.peek(0).matches("0|[1-9][0-9]*")) {
            throw tokens.syntaxError();
        }
        String digits = tokens.take();
        tokens.expect("]");
        if (digits.length() > 10 || Long.parseLong(digits) > Integer.MAX_VALUE) {
            checks.broken("List index is not within the allowable range; index: [" + digits + ']');
            return new Path.Position(0);
        }
        return new Path.Position(Integer.parseInt(digits));
    }
}
