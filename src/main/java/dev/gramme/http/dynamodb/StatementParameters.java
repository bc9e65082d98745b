package dev.gramme.http.dynamodb;

import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.WriteParameters;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.Update;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.statement.Statement;
import dev.gramme.model.statement.Where;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import dev.gramme.protocol.query.StoredTable;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One parsed PartiQL statement of a request. Its methods translate it to the parameters of the classic operation that
 * means the same, such as GetItem or UpdateItem.
 *
 * @param showsOnFailure whether the error for a failed condition includes the stored item
 */
record StatementParameters(Statement statement, boolean isConsistent, boolean showsOnFailure) {
    private static final String NO_KEY = "Where clause does not contain a mandatory equality on all key attributes";

    /** Records the violated constraints of a statement's parameters, for a later {@link Input#check}. */
    static void declare(Input input) {
        input.get("Statement").required().length(1, Statement.MAX_CHARACTERS);
        input.get("Parameters").length(1, Statement.MAX_CHARACTERS);
        WriteParameters.showsOnFailure(input);
    }

    static StatementParameters of(Input input) {
        declare(input);
        input.check();
        List<Value> parameters = input.get("Parameters")
                .json()
                .valueStream()
                .map(WireItems::value)
                .toList();
        return new StatementParameters(
                Statement.parse(input.get("Statement").text(), parameters),
                input.get("ConsistentRead").flag(false),
                WriteParameters.showsOnFailure(input));
    }

    /** @throws Refusal if reads and writes are mixed */
    static boolean areReads(List<StatementParameters> all) {
        if (all.stream().map(StatementParameters::isRead).distinct().count() > 1) {
            throw Refusal.invalid(
                    "Read and write requests together in the same batch or transaction are not supported");
        }
        return all.stream().allMatch(StatementParameters::isRead);
    }

    boolean isRead() {
        return statement instanceof Statement.Select;
    }

    String tableName() {
        return Call.nameIn(statement.table());
    }

    /** @param operation a batch or a transaction, in which a SELECT reads one item */
    ItemRead asRead(StoredTable stored, String operation) {
        Statement.Select select = (Statement.Select) statement;
        String noKey = "Select statements within " + operation + " must specify the primary key in the where clause";
        if (!select.index().isEmpty()) {
            throw Refusal.invalid(noKey + ", and can't read an index");
        }
        Where.OneItem one = select.where().oneItem(stored.table().key(), noKey);
        return new ItemRead(
                stored, one.key(), Objects.requireNonNullElse(select.columns(), Projection.ALL), one.rest());
    }

    /** Returns a write outside a transaction. */
    WriteParameters asWrite(Table table, Capacity.Wanted wanted) {
        if (statement instanceof Statement.Exists) {
            throw Refusal.invalid("EXISTS can only be used in ExecuteTransaction write requests");
        }
        return parameters(table.key(), wanted);
    }

    /** Returns a write, or the condition check of an EXISTS, as a part of a transaction. */
    TransactOperations.Part asPart(StoredTable stored) {
        WriteParameters asked = parameters(stored.table().key(), Capacity.Wanted.NONE);
        if (!asked.returnValues().equals("NONE")) {
            throw Refusal.invalid("RETURNING clause is not supported in ExecuteTransaction");
        }
        return new TransactOperations.Part(stored, asked, statement instanceof Statement.Exists, this::worded);
    }

    private WriteParameters parameters(KeySchema key, Capacity.Wanted wanted) {
        return switch (statement) {
            case Statement.Insert insert ->
                parameters(insert.item(), Where.isMissing(key.hash().name()), ItemWrite.Returned.NONE, wanted);
            case Statement.Change change -> {
                Where.OneItem one = change.where().oneItem(key, NO_KEY);
                yield parameters(one.key(), one.existsAndMatches(), change.returned(), wanted);
            }
            case Statement.Delete delete -> {
                Where.OneItem one = delete.where().oneItem(key, NO_KEY);
                yield parameters(one.key(), one.isMissingOrMatches(), delete.returned(), wanted);
            }
            case Statement.Exists exists -> {
                Where.OneItem one = exists.where().oneItem(key, NO_KEY);
                yield parameters(one.key(), one.existsAndMatches(), ItemWrite.Returned.NONE, wanted);
            }
            case Statement.Select select -> throw new IllegalStateException("a SELECT writes nothing");
        };
    }

    private WriteParameters parameters(
            Item item, @Nullable Condition condition, ItemWrite.Returned returned, Capacity.Wanted wanted) {
        Update update = statement instanceof Statement.Change change ? change.update() : null;
        return new WriteParameters(
                item,
                statement instanceof Statement.Insert,
                update,
                condition,
                returned.name(),
                showsOnFailure,
                /* wantsMetrics= */ false,
                wanted);
    }

    /**
     * Translates a refusal to PartiQL's wording. An INSERT runs as a put on condition that the item is missing, and if
     * that fails, the client expects a duplicate-item error.
     */
    Refusal worded(Refusal refusal) {
        return statement instanceof Statement.Insert && refusal.kind() == Refusal.Kind.CONDITION_FAILED
                ? new Refusal(Refusal.Kind.DUPLICATE_ITEM, "Duplicate primary key exists in table", refusal.item())
                : refusal;
    }
}
