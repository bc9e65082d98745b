package dev.gramme.http.dynamodb.request;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Update;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parsed parameters of PutItem, UpdateItem or DeleteItem, or of such a write in a transaction or a PartiQL
 * statement. {@link #of} checks their form, and {@link #checkAgainst} checks them against the table.
 *
 * @param item the new item of a put; otherwise the key
 * @param update null for a put or a delete
 * @param returnValues the parameter ReturnValues, such as ALL_OLD; empty if it is not given
 * @param showsOnFailure whether the error for a failed condition includes the stored item
 * @param wantsMetrics whether the client asks for ItemCollectionMetrics
 */
public record WriteParameters(
        Item item,
        boolean isPut,
        @Nullable Update update,
        @Nullable Condition condition,
        String returnValues,
        boolean showsOnFailure,
        boolean wantsMetrics,
        Capacity.Wanted capacity) {
    public static WriteParameters of(Call call) {
        Input input = call.input();
        boolean isPut = call.operation().equals("PutItem");
        boolean isUpdate = call.operation().equals("UpdateItem");
        Input.Member given = input.get(isPut ? "Item" : "Key").required();
        Capacity.Wanted capacity = Capacity.Wanted.of(input);
        boolean wantsMetrics = wantsMetrics(input);
        String returnValues =
                input.get("ReturnValues").oneOf("ALL_NEW", "UPDATED_OLD", "ALL_OLD", "NONE", "UPDATED_NEW");
        boolean showsOnFailure = showsOnFailure(input);
        input.check();
        Item item = WireItems.item(given.json());
        if (!isUpdate && !Set.of("", "NONE", "ALL_OLD").contains(returnValues)) {
            throw Refusal.invalid("ReturnValues can only be ALL_OLD or NONE");
        }
        Expressions expressions = isUpdate
                ? new Expressions(
                        input,
                        List.of(LegacyParameters.UPDATES, LegacyParameters.EXPECTED, LegacyParameters.JOINED_BY),
                        List.of(Expressions.UPDATE, Expressions.CONDITION))
                : new Expressions(
                        input,
                        List.of(LegacyParameters.EXPECTED, LegacyParameters.JOINED_BY),
                        List.of(Expressions.CONDITION));
        Update update = isUpdate ? expressions.update() : null;
        Condition condition = expressions.condition(Expressions.CONDITION, LegacyParameters.EXPECTED);
        expressions.checkAllUsed();
        return new WriteParameters(
                item, isPut, update, condition, returnValues, showsOnFailure, wantsMetrics, capacity);
    }

    public static boolean wantsMetrics(Input input) {
        return input.get("ReturnItemCollectionMetrics").oneOf("SIZE", "NONE").equals("SIZE");
    }

    public static boolean showsOnFailure(Input input) {
        return input.get("ReturnValuesOnConditionCheckFailure")
                .oneOf("ALL_OLD", "NONE")
                .equals("ALL_OLD");
    }

    /**
     * Refuses empty strings and binaries in the keys of the table and its indexes. {@link #checkAgainst} does that too,
     * but a transaction calls this first: AWS reports an empty key as an invalid request, and the other faults as the
     * cancellation reason of one part.
     */
    public void checkNoKeyIsEmpty(Table table) {
        table.key().checkValues(onlyEmpty(item));
        table.checkIndexKeys(onlyEmpty(update == null ? item : update.literals()), update != null);
    }

    /** Returns only those attributes that are empty strings or binaries, which no key may be. */
    public static Item onlyEmpty(Item all) {
        Map<String, Value> empty = new LinkedHashMap<>(all.attributes());
        empty.values().removeIf(value -> !(value instanceof Value.Scalar) || value.sizeBytes() > 0);
        return new Item(empty);
    }

    public void checkAgainst(Table table) {
        if (condition != null) {
            condition.paths().forEach(path -> path.checkAgainst(table));
        }
        if (isPut) {
            table.checkItem(item);
            return;
        }
        table.checkKey(item);
        if (update == null) {
            return;
        }
        for (String name : table.key().names()) {
            if (update.attributes().contains(name)) {
                throw Refusal.invalidParameter(
                        "Cannot update attribute " + name + ". This attribute is part of the key");
            }
        }
        update.checkSize();
        table.checkIndexKeys(update.literals(), true);
        for (Update.Action action : update.actions()) {
            action.path().checkAgainst(table);
            action.operand().paths().forEach(path -> path.checkAgainst(table));
        }
    }

    /**
     * Whether the answer reveals something about the stored item, so that the client needs the read permission too. All
     * ReturnValues but NONE contain an underscore.
     */
    public boolean tellsWhatIsStored() {
        return condition != null || returnValues.contains("_");
    }

    public ItemWrite toWrite(Table table) {
        ItemWrite.Shown shown = new ItemWrite.Shown(
                returnValues.isEmpty() ? ItemWrite.Returned.NONE : ItemWrite.Returned.valueOf(returnValues),
                showsOnFailure,
                capacity != Capacity.Wanted.NONE);
        return new ItemWrite(table, item, !isPut && update == null, update, condition, shown);
    }
}
