package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Replies;

/** Builds a CreateTable request for an on-demand table. A key attribute is written as name, colon and type. */
final class TableSpec {
    static final String ALL = "{ProjectionType:'ALL'}";
    static final String KEYS_ONLY = "{ProjectionType:'KEYS_ONLY'}";

    private final ObjectNode request = Replies.object().put("BillingMode", "PAY_PER_REQUEST");

    private TableSpec() {}

    static TableSpec table(String name, String... key) {
        TableSpec table = new TableSpec();
        table.addKey(table.request.put("TableName", name), key);
        return table;
    }

    TableSpec kind(TableKind kind) {
        return kind == TableKind.STRONG ? this : with("Tags:[{Key:'gramme:always-writable', Value:'true'}]");
    }

    TableSpec local(String name, String projection, String... key) {
        return index("LocalSecondaryIndexes", name, projection, key);
    }

    TableSpec global(String name, String projection, String... key) {
        return index("GlobalSecondaryIndexes", name, projection, key);
    }

    /** Adds or replaces parameters, written as the members of a JSON object. */
    TableSpec with(String parameters) {
        request.setAll((ObjectNode) Answer.parse("{" + parameters + "}"));
        return this;
    }

    TableSpec provisioned(int readUnits, int writeUnits) {
        request.remove("BillingMode");
        return with(
                "ProvisionedThroughput:{ReadCapacityUnits:%d, WriteCapacityUnits:%d}".formatted(readUnits, writeUnits));
    }

    String json() {
        return request.toString();
    }

    private TableSpec index(String list, String name, String projection, String... key) {
        ObjectNode index = request.withArrayProperty(list).addObject().put("IndexName", name);
        addKey(index.set("Projection", Answer.parse(projection)), key);
        return this;
    }

    private void addKey(ObjectNode tableOrIndex, String... key) {
        ArrayNode definitions = request.withArrayProperty("AttributeDefinitions");
        ArrayNode schema = tableOrIndex.putArray("KeySchema");
        for (String attribute : key) {
            String[] parts = attribute.split(":");
            String role = schema.isEmpty() || attribute.endsWith(":HASH") ? "HASH" : "RANGE";
            schema.addObject().put("AttributeName", parts[0]).put("KeyType", role);
            if (!definitions.findValuesAsText("AttributeName").contains(parts[0])) {
                definitions.addObject().put("AttributeName", parts[0]).put("AttributeType", parts[1]);
            }
        }
    }
}
