package dev.gramme.model.statement;

import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.Update;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed PartiQL statement, with its parameters filled in. {@link Change} is an UPDATE. The front end executes each
 * kind with the corresponding operation of DynamoDB's API, such as Query or UpdateItem.
 */
public sealed interface Statement {
    int MAX_CHARACTERS = 8_192;

    String table();

    /** @throws Refusal if the text is no statement, or does not have exactly these parameters */
    static Statement parse(String text, List<Value> parameters) {
        return new StatementParser(text, parameters).whole();
    }

    /**
     * @param index empty for the table itself
     * @param columns null for all attributes
     */
    record Select(String table, String index, @Nullable Projection columns, Where where, List<Order> order)
            implements Statement {}

    record Order(String attribute, boolean isDescending) {}

    record Insert(String table, Item item) implements Statement {}

    record Change(String table, Update update, Where where, ItemWrite.Returned returned) implements Statement {}

    record Delete(String table, Where where, ItemWrite.Returned returned) implements Statement {}

    /** The condition check of a transaction. */
    record Exists(String table, Where where) implements Statement {}
}
