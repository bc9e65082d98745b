package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the parts of CreateTable and UpdateTable, each as it stands in a table's description. */
final class TableParameters {
    static final String ON_DEMAND = "PAY_PER_REQUEST";
    static final String THROUGHPUT = "ProvisionedThroughput";
    static final String DEFINITIONS = "AttributeDefinitions";
    static final String KEY_SCHEMA = "KeySchema";
    static final String INDEX_NAME = "IndexName";

    private TableParameters() {}

    static ArrayNode definitions(Input.Member given) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Input each : given.objects()) {
            all.addObject()
                    .put(
                            "AttributeName",
                            each.get("AttributeName").required().length(1, 255).text())
                    .put("AttributeType", each.get("AttributeType").required().oneOf("B", "N", "S"));
        }
        return all;
    }

    static ArrayNode keySchema(Input parent) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Input each : parent.get(KEY_SCHEMA).required().length(1, 2).objects()) {
            all.addObject()
                    .put(
                            "AttributeName",
                            each.get("AttributeName").required().length(1, 255).text())
                    .put("KeyType", each.get("KeyType").required().oneOf("HASH", "RANGE"));
        }
        return all;
    }

    /** Both units are 0 if none are given. */
    static ObjectNode throughput(Input parent) {
        ObjectNode units = Replies.object().put("NumberOfDecreasesToday", 0);
        for (String name : List.of("WriteCapacityUnits", "ReadCapacityUnits")) {
            Input.Member given = parent.get(THROUGHPUT).object().get(name);
            units.put(name, (parent.has(THROUGHPUT) ? given.required() : given).number(1, Long.MAX_VALUE, 0));
        }
        return units;
    }

    static boolean hasThroughput(JsonNode description) {
        return description.path(THROUGHPUT).path("ReadCapacityUnits").asLong() > 0;
    }

    static ObjectNode index(Input given, boolean isGlobal, String tableArn) {
        String name = given.get(INDEX_NAME).required().name().text();
        ObjectNode index = Replies.object().put(INDEX_NAME, name).put("IndexArn", tableArn + "/index/" + name);
        index.set(KEY_SCHEMA, keySchema(given));
        Input projection = given.get("Projection").required().object();
        ObjectNode projected = index.putObject("Projection");
        if (projection.has("ProjectionType")) {
            projected.put("ProjectionType", projection.get("ProjectionType").oneOf("ALL", "INCLUDE", "KEYS_ONLY"));
        }
        for (Input.Member attribute :
                projection.get("NonKeyAttributes").length(1, 20).elements()) {
            projected
                    .withArrayProperty("NonKeyAttributes")
                    .add(attribute.length(1, 255).text());
        }
        if (isGlobal) {
            index.set(THROUGHPUT, throughput(given));
            copyOnDemandLimits(given, index);
        }
        return index;
    }

    static void copyOnDemandLimits(Input given, ObjectNode into) {
        for (String name : List.of("MaxReadRequestUnits", "MaxWriteRequestUnits")) {
            Input.Member units = given.get("OnDemandThroughput").object().get(name);
            if (units.isGiven()) {
                into.withObjectProperty("OnDemandThroughput").put(name, units.number(-1, Long.MAX_VALUE, 0));
            }
        }
    }

    /** Takes over the settings that only say something about the table, and deletion protection. */
    static void copySettings(Input given, ObjectNode description) {
        copyOnDemandLimits(given, description);
        if (given.has("TableClass")) {
            description
                    .putObject("TableClassSummary")
                    .put("TableClass", given.get("TableClass").oneOf("STANDARD", "STANDARD_INFREQUENT_ACCESS"));
        }
        description.put(
                "DeletionProtectionEnabled",
                given.get("DeletionProtectionEnabled")
                        .flag(description.path("DeletionProtectionEnabled").asBoolean()));
    }

    /** A client that asks for these relies on them. */
    static void refuseWhatIsNotThere(Input given) {
        if (given.get("StreamSpecification").object().get("StreamEnabled").flag(false)) {
            throw Refusal.invalid("Gramme has no streams: leave StreamSpecification out");
        }
        if (given.get("SSESpecification").object().get("Enabled").flag(false)) {
            throw Refusal.invalid(
                    "Gramme does not encrypt tables: encrypt the nodes' disks, and leave SSESpecification out");
        }
        if (given.has("ReplicaUpdates")) {
            throw Refusal.invalid("Gramme has no global tables: leave ReplicaUpdates out");
        }
    }

    static Map<String, String> tags(Input.Member given) {
        Map<String, String> tags = new LinkedHashMap<>();
        given.objects()
                .forEach(tag -> tags.put(
                        tag.get("Key").required().length(1, 128).text(),
                        tag.get("Value").required().length(0, 256).text()));
        return tags;
    }
}
