package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.input.Text;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;

/**
 * Implements {@code --create-from}: turns the output of {@code aws dynamodb describe-table} into a CreateTable request
 * with the same keys, indexes and capacity. {@code --follow} also reads its source's description here.
 */
final class TableDescription {
    private TableDescription() {}

    /** The stream stays off, because its readers would take each imported item for a new write. */
    static ObjectNode toRequest(Input file, String name) throws IOException {
        StringWriter json = new StringWriter();
        try (Text text = Text.open(file, null)) {
            text.reader().transferTo(json);
        }
        JsonNode output = StoredItems.parse(Bytes.utf8(json.toString()));
        if (!((output.has("Table") ? output.path("Table") : output) instanceof ObjectNode table)
                || !table.has("KeySchema")) {
            throw new IOException(file.name() + " must hold the output of 'aws dynamodb describe-table --output json'");
        }
        return toRequest(table, name);
    }

    private static boolean isOnDemand(JsonNode table) {
        return table.at("/ProvisionedThroughput/ReadCapacityUnits").asLong() == 0
                || table.at("/BillingModeSummary/BillingMode").asText().equals("PAY_PER_REQUEST");
    }

    /** Returns the read units per second above which the table throttles; 0 if it has no limit. */
    static long readCapacity(JsonNode table) {
        String limit = isOnDemand(table)
                ? "/OnDemandThroughput/MaxReadRequestUnits"
                : "/ProvisionedThroughput/ReadCapacityUnits";
        return Math.max(0, table.at(limit).asLong());
    }

    static boolean isGlobal(JsonNode table) {
        return !table.path("Replicas").isEmpty() || table.hasNonNull("GlobalTableVersion");
    }

    static ObjectNode toRequest(ObjectNode table, String name) {
        ObjectNode request = table.deepCopy()
                .retain(
                        "KeySchema",
                        "AttributeDefinitions",
                        "ProvisionedThroughput",
                        Table.LOCAL_INDEXES,
                        Table.GLOBAL_INDEXES);
        request.removeIf(member -> member.isArray() && member.isEmpty());
        if (isOnDemand(table)) {
            request.path(Table.GLOBAL_INDEXES).forEach(index -> ((ObjectNode) index).remove("ProvisionedThroughput"));
            request.put("BillingMode", "PAY_PER_REQUEST").remove("ProvisionedThroughput");
        }
        // The user may have cut an index from the description, to create it after the import.
        List<String> used = request.findValues("KeySchema").stream()
                .flatMap(key -> key.findValuesAsText("AttributeName").stream())
                .toList();
        if (request.path("AttributeDefinitions") instanceof ArrayNode definitions) {
            definitions.removeIf(definition ->
                    !used.contains(definition.path("AttributeName").asText()));
        }
        return request.put("TableName", name);
    }
}
