package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Parses the parameters that CreateTable and UpdateTable share, such as key schemas, indexes and throughput. Most
 * methods return JSON in the form that DescribeTable shows, which is also how it is stored.
 */
final class TableParameters {
    static final String ON_DEMAND = "PAY_PER_REQUEST";
    static final String THROUGHPUT = "ProvisionedThroughput";
    static final String DEFINITIONS = "AttributeDefinitions";
    static final String KEY_SCHEMA = "KeySchema";
    static final String INDEX_NAME = "IndexName";
    static final String WARM_THROUGHPUT = "WarmThroughput";
    static final String ON_DEMAND_THROUGHPUT = "OnDemandThroughput";
    static final int MAX_TAG_KEY = 128;

    private static final long MAX_UNITS = 1_000_000_000_000L;
    private static final Pattern TAG = Pattern.compile("[\\p{L}\\p{M}\\p{N}\\p{Z}\\s+\\-=._:/@]*");

    /** The parameters of features that Gramme lacks, each with the feature's name for the error message. */
    private static final Map<String, String> MISSING = new TreeMap<>(Map.of(
            "ReplicaUpdates", "global tables",
            "GlobalTableWitnessUpdates", "global tables",
            "GlobalTableSourceArn", "global tables",
            "MultiRegionConsistency", "global tables",
            "ResourcePolicy", "resource policies (use access keys instead)",
            "VectorIndexes", "vector indexes",
            "VectorIndexUpdates", "vector indexes"));

    private TableParameters() {}

    static ArrayNode definitions(Input.Member given) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Input each : given.objects()) {
            all.addObject()
                    .put("AttributeName", each.attributeName())
                    .put("AttributeType", each.get("AttributeType").required().oneOf("B", "N", "S"));
        }
        return all;
    }

    static ArrayNode keySchema(Input parent, boolean isOfGlobalIndex) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Input each : parent.get(KEY_SCHEMA)
                .required()
                .length(1, isOfGlobalIndex ? 2 * KeySchema.MAX_OF_ONE_KIND : 2)
                .objects()) {
            all.addObject()
                    .put("AttributeName", each.attributeName())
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
            if (units.path(name).asLong() > MAX_UNITS) {
                throw Refusal.invalid("Given value " + units.path(name) + " for " + name + " is out of bounds");
            }
        }
        return units;
    }

    static boolean hasThroughput(JsonNode description) {
        return description.path(THROUGHPUT).path("ReadCapacityUnits").asLong() > 0;
    }

    static ObjectNode index(Input given, boolean isGlobal, String tableArn) {
        String name = given.get(INDEX_NAME).required().name().text();
        ObjectNode index = Replies.object().put(INDEX_NAME, name).put("IndexArn", tableArn + "/index/" + name);
        index.set(KEY_SCHEMA, keySchema(given, isGlobal));
        Input projection = given.get("Projection").required().object();
        ObjectNode projected = index.putObject("Projection");
        if (projection.has("ProjectionType")) {
            projected.put("ProjectionType", projection.get("ProjectionType").oneOf("ALL", "INCLUDE", "KEYS_ONLY"));
        }
        List<String> attributes = projection.get("NonKeyAttributes").length(1, 20).elements().stream()
                .map(attribute -> attribute.required().length(1, 255).text())
                .toList();
        TableRules.checkDistinct(attributes, "element in NonKeyAttributes");
        attributes.forEach(
                attribute -> projected.withArrayProperty("NonKeyAttributes").add(attribute));
        if (isGlobal) {
            index.set(THROUGHPUT, throughput(given));
            copyUnits(given, index);
        }
        return index;
    }

    /** Copies the on-demand and warm throughput of a table or an index. Both are shown again, but limit nothing. */
    static void copyUnits(Input given, ObjectNode into) {
        copyUnits(given, into, ON_DEMAND_THROUGHPUT, -1, "MaxReadRequestUnits", "MaxWriteRequestUnits");
        copyUnits(given, into, WARM_THROUGHPUT, 1, "ReadUnitsPerSecond", "WriteUnitsPerSecond");
        if (into.get(WARM_THROUGHPUT) instanceof ObjectNode warm) {
            warm.put("Status", "ACTIVE");
        }
    }

    private static void copyUnits(Input given, ObjectNode into, String parameter, long least, String... names) {
        for (String name : names) {
            Input.Member units = given.get(parameter).object().get(name);
            if (units.isGiven()) {
                into.withObjectProperty(parameter).put(name, units.number(least, Long.MAX_VALUE, 0));
            }
        }
    }

    /**
     * Copies deletion protection, and the settings that are stored and shown but have no effect, such as TableClass.
     */
    static void copySettings(Input given, ObjectNode description) {
        copyUnits(given, description);
        DeclaredFeatures.copyEncryption(given, description);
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

    /**
     * Refuses the parameters of features that Gramme lacks. Ignoring them would mislead a client that relies on them.
     */
    static void refuseWhatIsNotThere(Input given) {

        MISSING.forEach((parameter, feature) -> {
            if (given.has(parameter)) {
                throw Refusal.invalid("Gramme has no " + feature + ": leave " + parameter + " out");
            }
        });
    }

    static Map<String, String> tags(Input.Member given) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (Input tag : given.objects()) {
            String key = tag.get("Key").required().length(1, MAX_TAG_KEY).text();
            String value = tag.get("Value").required().length(0, 256).text();
            if (!TAG.matcher(key + value).matches()) {
                throw Refusal.invalidParameter(
                        "The key and value of a tag may only contain letters, digits, white space and + - = . _ : / @");
            }
            if (tags.put(key, value) != null) {
                throw Refusal.invalidParameter("Duplicate Tag Key: " + key);
            }
            TableRules.checkTagCount(tags.size());
        }
        return tags;
    }
}
