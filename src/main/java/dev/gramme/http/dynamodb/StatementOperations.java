package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.model.access.Permission;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.statement.SelectPlan;
import dev.gramme.model.statement.Statement;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.query.StoredTable;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * DynamoDB's ExecuteStatement and ExecuteTransaction, which take PartiQL, its dialect of SQL. Each statement is
 * translated to the classic operation that means the same, such as Query or UpdateItem, and so gets that operation's
 * permission checks and safe retries.
 */
@Singleton
class StatementOperations implements Operations {
    private final Tables tables;
    private final ItemOperations items;
    private final PageOperations pages;
    private final TransactOperations transactions;

    StatementOperations(Tables tables, ItemOperations items, PageOperations pages, TransactOperations transactions) {
        this.tables = tables;
        this.items = items;
        this.pages = pages;
        this.transactions = transactions;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("ExecuteStatement", this::execute, "ExecuteTransaction", this::transact);
    }

    private Uni<ObjectNode> execute(Call call) {
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        long limit = call.input().get("Limit").number(1, Long.MAX_VALUE, Long.MAX_VALUE);
        StatementParameters asked = StatementParameters.of(call.input());
        StoredTable stored = tables.require(call, asked.tableName());
        if (asked.statement() instanceof Statement.Select select) {
            return select(
                    call,
                    stored,
                    select,
                    new PageParameters(
                            select.index(),
                            Map.of(),
                            select.where().condition(),
                            select.columns(),
                            "",
                            limit,
                            asked.isConsistent(),
                            keyInToken(call.input()),
                            wanted));
        }
        return items.write(call, stored, asked.asWrite(stored.table(), wanted))
                .onFailure(Refusal.class)
                .transform(asked::worded)
                .invoke(answer ->
                        Optional.ofNullable(answer.remove("Attributes")).ifPresent(answer.putArray("Items")::add));
    }

    private Uni<ObjectNode> select(Call call, StoredTable stored, Statement.Select select, PageParameters asked) {
        TableIndex index = asked.indexIn(stored.table());
        asked.paths().forEach(path -> path.checkAgainst(stored.table()));
        SelectPlan plan = SelectPlan.of(select, index == null ? stored.table().key() : index.key());
        Uni<ObjectNode> read = plan.isScan()
                ? pages.scan(call, stored, asked, /* segment= */ 0, /* segments= */ 1)
                : query(call, stored, plan, asked);
        return read.map(page -> {
            if (page.has("LastEvaluatedKey")) {
                page.put("NextToken", nextToken(call.input(), page.get("LastEvaluatedKey")));
            }
            return page.remove(List.of("Count", "ScannedCount"));
        });
    }

    private Uni<ObjectNode> query(Call call, StoredTable stored, SelectPlan plan, PageParameters asked) {
        List<KeyCondition> left = plan.from(asked.start());
        if (left.size() > 1) {
            call.countOperations(left.size());
        }
        if (left.isEmpty()) {
            if (asked.start() != null) {
                throw invalidToken();
            }
            // The clause allows no partition key whose permission would do.
            call.require(Permission.READ, stored.table().name(), null);
        }
        return pages.query(call, stored, asked, left, plan.backwards(), plan::endsWith);
    }

    private static String nextToken(Input input, JsonNode lastKey) {
        return tokenPrefix(input)
                + Base64.getEncoder().encodeToString(StoredItems.bytes(lastKey).array());
    }

    /**
     * Returns the first part of a NextToken, with which a client asks for the next page: a hash of the statement and
     * its parameters. The rest of the token is the last key that was read, so any node can continue.
     */
    private static String tokenPrefix(Input input) {
        JsonNode request = JsonNodeFactory.instance
                .arrayNode()
                .add(input.get("Statement").json())
                .add(input.get("Parameters").json());
        return HexFormat.of().formatHex(TransactOperations.digestOf(request).array(), 0, 8);
    }

    private static @Nullable Item keyInToken(Input input) {
        if (!input.has("NextToken")) {
            return null;
        }
        String token = input.get("NextToken").length(1, 32_768).text();
        input.check();
        String prefix = tokenPrefix(input);
        if (!token.startsWith(prefix)) {
            throw invalidToken();
        }
        try {
            return WireItems.item(
                    StoredItems.parse(Bytes.of(Base64.getDecoder().decode(token.substring(prefix.length())))));
        } catch (IllegalArgumentException | Refusal changed) {
            throw invalidToken();
        }
    }

    private static Refusal invalidToken() {
        return Refusal.invalid("Invalid NextToken: it does not match the statement and its parameters");
    }

    private Uni<ObjectNode> transact(Call call) {
        List<Input> parts = TransactOperations.parts(call, "TransactStatements");
        parts.forEach(StatementParameters::declare);
        call.input().check();
        List<StatementParameters> all = translated(parts, StatementParameters::of);
        Function<StatementParameters, StoredTable> table = each -> transactions.strongTable(call, each.tableName());
        if (StatementParameters.areReads(all)) {
            return transactions.get(call, translated(all, each -> each.asRead(table.apply(each), call.operation())));
        }
        return transactions
                .write(
                        call,
                        translated(all, each -> each.asPart(table.apply(each))),
                        call.input().get("TransactStatements").json())
                .invoke(answer -> answer.putArray("Responses"));
    }

    /** Translates each statement of a transaction, and names the position of one that is invalid. */
    private static <S, T> List<T> translated(List<S> statements, Function<S, T> translation) {
        List<T> done = new ArrayList<>();
        try {
            statements.forEach(statement -> done.add(translation.apply(statement)));
        } catch (Refusal refusal) {
            throw refusal.kind() == Refusal.Kind.VALIDATION
                    ? Refusal.invalid(
                            "Validation failed in TransactStatements[" + done.size() + "]: " + refusal.getMessage())
                    : refusal;
        }
        return done;
    }
}
