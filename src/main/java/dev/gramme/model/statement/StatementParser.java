package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.SemanticChecks;
import dev.gramme.model.expression.Update;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses one statement of PartiQL, DynamoDB's dialect of SQL, by recursive descent.
 *
 * <pre>
 * SELECT ( "*" | paths ) FROM name [ "." name ] [ WHERE condition ] [ ORDER BY name [ ASC | DESC ], ... ]
 * INSERT INTO name VALUE value
 * UPDATE name ( SET assignments | REMOVE paths )+ WHERE condition [ RETURNING ( ALL | MODIFIED ) ( OLD | NEW ) "*" ]
 * DELETE FROM name WHERE condition [ RETURNING ALL OLD "*" ]
 * EXISTS "(" SELECT ... ")"
 * </pre>
 */
final class StatementParser {
    private static final Pattern AFTER_ALIAS =
            Pattern.compile("(?i)[,;)]?|FROM|WHERE|ORDER|SET|REMOVE|RETURNING|VALUE");
    private static final Pattern NO_ALIAS = Pattern.compile("(?i)ORDER|VALUE|LIMIT");

    private final SemanticChecks checks = new SemanticChecks();
    private final Lexer tokens;
    private final ValueParser values;
    private final ExpressionParser expressions;

    StatementParser(String text, List<Value> parameters) {
        this.tokens = new Lexer(text);
        this.values = new ValueParser(tokens, parameters);
        this.expressions = new ExpressionParser(tokens, values, checks);
    }

    Statement whole() {
        Statement statement = switch (tokens.peek(0).toUpperCase(Locale.ROOT)) {
            case "SELECT" -> select();
            case "INSERT" -> insert();
            case "UPDATE" -> update();
            case "DELETE" -> delete();
            case "EXISTS" -> exists();
            default -> throw Lexer.malformed("Expected data manipulation");
        };
        tokens.take(";");
        if (!tokens.peek(0).isEmpty()) {
            throw tokens.expected("the end of the statement");
        }
        values.checkAllParametersUsed();
        if (checks.firstBroken() instanceof String broken) {
            throw Refusal.invalid(broken);
        }
        return statement;
    }

    private Statement.Select select() {
        tokens.expect("SELECT");
        Projection columns = null;
        if (!tokens.take("*")) {
            columns = Projection.ofColumns(tokens.separated(",", this::column));
            checks.broken(Path.clash(columns.paths()));
        }
        tokens.expect("FROM");
        String table = tokens.name();
        String index = tokens.take(".") ? tokens.name() : null;
        if ("".equals(index)) {
            throw Lexer.malformed("The name of the index is empty");
        }
        refuseAlias();
        return new Statement.Select(table, Objects.requireNonNullElse(index, ""), columns, where(), order());
    }

    private Path column() {
        Path path = expressions.path();
        refuseAlias();
        return path;
    }

    /** A name without AS counts as an alias only if the statement goes on properly. Otherwise it is rather a typo. */
    private void refuseAlias() {
        if (tokens.take("AS")
                || (tokens.isAtName()
                        && !NO_ALIAS.matcher(tokens.peek(0)).matches()
                        && AFTER_ALIAS.matcher(tokens.peek(1)).matches())) {
            throw Refusal.invalid("Aliasing is not supported");
        }
    }

    private List<Statement.Order> order() {
        if (!tokens.take("ORDER")) {
            return List.of();
        }
        tokens.expect("BY");
        return tokens.separated(
                ",", () -> new Statement.Order(tokens.name(), !tokens.take("ASC") && tokens.take("DESC")));
    }

    private Where where() {
        return new Where(tokens.take("WHERE") ? expressions.condition() : new Condition.All(List.of()));
    }

    private String writtenTable(String... keywords) {
        Stream.of(keywords).forEach(tokens::expect);
        String table = tokens.name();
        if (tokens.take(".")) {
            throw Refusal.invalid("This operation is not supported on an index");
        }
        refuseAlias();
        return table;
    }

    private Statement insert() {
        String table = writtenTable("INSERT", "INTO");
        tokens.expect("VALUE");
        if (!(values.value() instanceof Item item)) {
            throw Refusal.invalid("Unsupported operation: INSERT takes one item, such as {'id': 1}");
        }
        return new Statement.Insert(table, WireItems.checked(item));
    }

    private Statement update() {
        String table = writtenTable("UPDATE");
        List<Update.Action> actions = new ArrayList<>();
        for (boolean isSet = tokens.take("SET"); isSet || tokens.take("REMOVE"); isSet = tokens.take("SET")) {
            actions.addAll(tokens.separated(",", isSet ? expressions::assignment : this::removal));
        }
        if (actions.isEmpty()) {
            throw tokens.expected("SET or REMOVE");
        }
        Update update = new Update(actions, true);
        checks.broken(Path.clash(update.paths()));
        return new Statement.Change(table, update, where(), returning());
    }

    private Update.Action removal() {
        Path path = expressions.path();
        return new Update.Action(Update.Kind.REMOVE, path, path);
    }

    private Statement delete() {
        Statement.Delete delete = new Statement.Delete(writtenTable("DELETE", "FROM"), where(), returning());
        if (delete.returned() != ItemWrite.Returned.NONE && delete.returned() != ItemWrite.Returned.ALL_OLD) {
            checks.broken("Invalid returning clause: RETURNING "
                    + delete.returned().name().replace("UPDATED", "MODIFIED").replace('_', ' ')
                    + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
        }
        return delete;
    }

    private ItemWrite.Returned returning() {
        if (!tokens.take("RETURNING")) {
            return ItemWrite.Returned.NONE;
        }
        String returned = (either("ALL", "MODIFIED") ? "ALL" : "UPDATED") + (either("OLD", "NEW") ? "_OLD" : "_NEW");
        tokens.expect("*");
        return ItemWrite.Returned.valueOf(returned);
    }

    /** Takes one of two keywords, and returns whether it is the first. */
    private boolean either(String first, String second) {
        boolean isFirst = tokens.take(first);
        if (!isFirst && !tokens.take(second)) {
            throw tokens.expected(first + " or " + second);
        }
        return isFirst;
    }

    private Statement exists() {
        tokens.expect("EXISTS");
        Statement.Select select = tokens.between("(", this::select, ")");
        checks.broken(select.index().isEmpty() ? null : "This operation is not supported on an index");
        return new Statement.Exists(select.table(), select.where());
    }
}
