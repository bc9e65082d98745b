package dev.gramme.model.item;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.expression.Placeholders;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;

/** Makes writes for a table whose key is the string {@code id}, and whose index is over the string {@code city}. */
public final class ItemWrites {
    private static final String DEFINITION = """
            {"Table":{"TableName":"shop","KeySchema":[{"AttributeName":"id"}],
              "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},{"AttributeName":"city","AttributeType":"S"}],
              "GlobalSecondaryIndexes":[{"IndexName":"byCity","KeySchema":[{"AttributeName":"city"}],
                "Projection":{"ProjectionType":"INCLUDE","NonKeyAttributes":["zip"]}}]},
             "Tags":{"gramme:always-writable":"%s"}}""";

    public static final Table STRONG = table(false);
    public static final Table ALWAYS_WRITABLE = table(true);
    public static final Item KEY = new Item(Map.of("id", new Value.Text("ann")));

    private ItemWrites() {}

    private static Table table(boolean isAlwaysWritable) {
        return Table.of((ObjectNode) StoredItems.parse(Bytes.utf8(DEFINITION.formatted(isAlwaysWritable))));
    }

    /**
     * @param what "PUT" for a put of {@code values}, "DELETE", or an update expression
     * @param condition empty for none
     * @param values of the placeholders, without their colons
     */
    public static ItemWrite of(
            Table table, String what, String condition, ItemWrite.Returned returned, Map<String, Value> values) {
        Map<String, Value> named = new TreeMap<>();
        values.forEach((name, value) -> named.put(':' + name, value));
        Placeholders placeholders = new Placeholders(Map.of(), named);
        Map<String, Value> item = new TreeMap<>(what.equals("PUT") ? values : Map.of());
        item.putAll(KEY.attributes());
        boolean isUpdate = !what.equals("PUT") && !what.equals("DELETE");
        return new ItemWrite(
                table,
                new Item(item),
                what.equals("DELETE"),
                isUpdate ? placeholders.update("UpdateExpression", what) : null,
                condition.isEmpty() ? null : placeholders.condition("ConditionExpression", condition),
                new ItemWrite.Shown(returned, false, false));
    }

    public static Value number(int number) {
        return new Value.Decimal(BigDecimal.valueOf(number));
    }

    /** Returns the attributes of an answer. */
    public static Item returnedBy(ItemResult result) {
        return result.attributes().isEmpty() ? Item.EMPTY : WireItems.item(StoredItems.parse(result.attributes()));
    }
}
