package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates a table's definition as a whole after CreateTable or UpdateTable has built it: keys, attribute definitions,
 * indexes and billing mode must fit together. Each check throws a {@link Refusal} in AWS's wording.
 */
final class TableRules {
    private static final int MAX_LOCAL_INDEXES = 5;
    private static final int MAX_GLOBAL_INDEXES = 20;
    private static final int MAX_PROJECTED = 100;
    private static final int MAX_TAGS = 50;

    private TableRules() {}

    static void checkDefinition(ObjectNode definition) {
        JsonNode table = definition.path(Table.DESCRIPTION);
        checkBilling(isOnDemand(table), TableParameters.hasThroughput(table));
        List<String> defined = names(table.path(TableParameters.DEFINITIONS));
        if (table.path(TableParameters.KEY_SCHEMA).size() > defined.size()) {
            throw Refusal.invalid("Invalid KeySchema: Some index key attribute have no definition");
        }
        checkKey(table, defined, false);
        checkDistinct(defined, "AttributeName in AttributeDefinitions");
        checkIndexes(table, defined);
        Set<String> used = usedAttributes(table);
        if (used.size() < defined.size()) {
            throw Refusal.invalidParameter(
                    indexes(table).isEmpty()
                            ? "Number of attributes in KeySchema does not exactly match number of attributes defined in AttributeDefinitions"
                            : "Some AttributeDefinitions are not used. AttributeDefinitions: " + defined
                                    + ", keys used: " + used);
        }
        checkTagCount(definition.path(Table.TAGS).size());
    }

    static void checkTagCount(int count) {
        if (count > MAX_TAGS) {
            throw Refusal.invalidParameter("Number of Tags exceed the current limit for the provided ResourceArn");
        }
    }

    static void checkBilling(boolean isOnDemand, boolean hasThroughput) {
        if (isOnDemand == hasThroughput) {
            throw Refusal.invalidParameter(
                    isOnDemand
                            ? "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST"
                            : "ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED");
        }
    }

    /** A request that adds an index defines all attributes of its key, also those that the table knows. */
    static void checkNewIndex(JsonNode index, JsonNode definitions) {
        if (definitions.isEmpty()) {
            throw Refusal.invalidParameter("AttributeDefinitions is not specified for index: " + nameOf(index));
        }
        checkDistinct(names(definitions), "AttributeName in AttributeDefinitions");
        checkKey(index, names(definitions), true);
        checkProjection(index.path("Projection"));
    }

    static void checkDistinct(List<String> names, String kind) {
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!seen.add(name)) {
                throw Refusal.invalidParameter("Duplicate " + kind + ": " + name);
            }
        }
    }

    static boolean isOnDemand(JsonNode table) {
        return table.path("BillingModeSummary").path("BillingMode").asText().equals(TableParameters.ON_DEMAND);
    }

    static List<JsonNode> indexes(JsonNode table) {
        return Stream.concat(
                        table.path(Table.LOCAL_INDEXES).valueStream(),
                        table.path(Table.GLOBAL_INDEXES).valueStream())
                .toList();
    }

    /** Returns the attributes of all keys. */
    static Set<String> usedAttributes(JsonNode table) {
        Set<String> used = new LinkedHashSet<>(keyOf(table));
        indexes(table).forEach(index -> used.addAll(keyOf(index)));
        return used;
    }

    static List<String> keyOf(JsonNode tableOrIndex) {
        return names(tableOrIndex.path(TableParameters.KEY_SCHEMA));
    }

    private static List<String> names(JsonNode elements) {
        return elements.valueStream()
                .map(element -> element.path("AttributeName").asText())
                .toList();
    }

    private static void checkKey(JsonNode tableOrIndex, List<String> defined, boolean isOfGlobalIndex) {
        List<String> key = keyOf(tableOrIndex);
        JsonNode elements = tableOrIndex.path(TableParameters.KEY_SCHEMA);
        if (!defined.containsAll(key)) {
            throw Refusal.invalidParameter("Some index key attributes are not defined in AttributeDefinitions. Keys: "
                    + key + ", AttributeDefinitions: " + defined);
        }
        if (!elements.path(0).path("KeyType").asText().equals("HASH")) {
            throw Refusal.invalid("Invalid KeySchema: The first KeySchemaElement is not a HASH key type");
        }
        if (Set.copyOf(key).size() < key.size()) {
            throw Refusal.invalid("Both the Hash Key and the Range Key element in the KeySchema have the same name");
        }
        List<String> kinds = elements.findValuesAsText("KeyType");
        int hashes = Collections.frequency(kinds, "HASH");
        if (hashes > 1 && !isOfGlobalIndex) {
            throw Refusal.invalid("Invalid KeySchema: The second KeySchemaElement is not a RANGE key type");
        }
        if (kinds.lastIndexOf("HASH") >= hashes) {
            throw Refusal.invalid("Invalid KeySchema: All HASH key attributes must precede the RANGE key attributes");
        }
        if (Math.max(hashes, kinds.size() - hashes) > KeySchema.MAX_OF_ONE_KIND) {
            throw Refusal.invalid("Invalid KeySchema: An index has at most 4 HASH and 4 RANGE key attributes");
        }
    }

    private static void checkIndexes(JsonNode table, List<String> defined) {
        for (String kind : List.of(Table.LOCAL_INDEXES, Table.GLOBAL_INDEXES)) {
            if (table.has(kind) && table.path(kind).isEmpty()) {
                throw Refusal.invalidParameter("List of " + kind + " is empty");
            }
        }
        table.path(Table.LOCAL_INDEXES).forEach(index -> checkLocal(index, keyOf(table), defined));
        table.path(Table.GLOBAL_INDEXES).forEach(index -> checkGlobal(index, isOnDemand(table), defined));
        int projected = 0;
        for (JsonNode index : indexes(table)) {
            checkProjection(index.path("Projection"));
            projected += index.path("Projection").path("NonKeyAttributes").size();
        }
        checkDistinct(indexes(table).stream().map(TableRules::nameOf).toList(), "index name");
        if (table.path(Table.LOCAL_INDEXES).size() > MAX_LOCAL_INDEXES) {
            throw Refusal.invalidParameter(
                    "Number of LocalSecondaryIndexes exceeds per-table limit of " + MAX_LOCAL_INDEXES);
        }
        if (table.path(Table.GLOBAL_INDEXES).size() > MAX_GLOBAL_INDEXES) {
            throw Refusal.invalidParameter(
                    "GlobalSecondaryIndex count exceeds the per-table limit of " + MAX_GLOBAL_INDEXES);
        }
        if (projected > MAX_PROJECTED) {
            throw Refusal.invalidParameter("Number of projected attributes in all indexes exceeds limit of "
                    + MAX_PROJECTED + ", number of projected attributes: " + projected);
        }
    }

    static String nameOf(JsonNode index) {
        return index.path(TableParameters.INDEX_NAME).asText();
    }

    private static void checkLocal(JsonNode index, List<String> ofTable, List<String> defined) {
        if (ofTable.size() < 2) {
            throw Refusal.invalidParameter(
                    "Table KeySchema does not have a range key, which is required when specifying a LocalSecondaryIndex");
        }
        checkKey(index, defined, false);
        List<String> key = keyOf(index);
        if (key.size() < 2) {
            throw Refusal.invalidParameter("Index KeySchema does not have a range key for index: " + nameOf(index));
        }
        if (!key.getFirst().equals(ofTable.getFirst())) {
            throw Refusal.invalidParameter(
                    "Index KeySchema does not have the same leading hash key as table KeySchema for index: "
                            + nameOf(index) + ". index hash key: " + key.getFirst() + ", table hash key: "
                            + ofTable.getFirst());
        }
    }

    private static void checkGlobal(JsonNode index, boolean isOnDemand, List<String> defined) {
        checkKey(index, defined, true);
        if (isOnDemand == TableParameters.hasThroughput(index)) {
            throw Refusal.invalidParameter(
                    isOnDemand
                            ? "ProvisionedThroughput should not be specified for index: " + nameOf(index)
                                    + " when BillingMode is PAY_PER_REQUEST"
                            : "ProvisionedThroughput must be specified for index: " + nameOf(index));
        }
    }

    private static void checkProjection(JsonNode projection) {
        if (!projection.has("ProjectionType")) {
            throw Refusal.invalidParameter("Unknown ProjectionType: null");
        }
        String type = projection.path("ProjectionType").asText();
        if (type.equals("INCLUDE") != projection.has("NonKeyAttributes")) {
            throw Refusal.invalidParameter("ProjectionType is " + type + ", but NonKeyAttributes is "
                    + (type.equals("INCLUDE") ? "not " : "") + "specified");
        }
    }
}
