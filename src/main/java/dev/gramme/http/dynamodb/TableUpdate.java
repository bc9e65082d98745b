package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The changes that an UpdateTable asks for. */
final class TableUpdate {
    private static final String MODE = "BillingMode";
    private static final String INDEX_UPDATES = "GlobalSecondaryIndexUpdates";

    private final Input input;
    private final ArrayNode definitions;
    private final ObjectNode throughput;
    private final List<Input> indexUpdates;

    /** @throws Refusal if no table could take them */
    TableUpdate(Input input) {
        this.input = input;
        this.definitions = TableParameters.definitions(input.get(TableParameters.DEFINITIONS));
        this.throughput = TableParameters.throughput(input);
        this.indexUpdates = input.get(INDEX_UPDATES).objects();
        // These read the other parameters, to find what is wrong with them before the table is looked for.
        setBillingMode(input, Replies.object());
        TableParameters.copySettings(input, Replies.object());
        indexUpdates.forEach(TableUpdate::readIndexUpdate);
        input.check();
        if (indexUpdates.isEmpty()
                && Stream.of(
                                MODE,
                                TableParameters.THROUGHPUT,
                                "DeletionProtectionEnabled",
                                "TableClass",
                                "OnDemandThroughput",
                                "StreamSpecification",
                                "SSESpecification",
                                "ReplicaUpdates")
                        .noneMatch(input::has)) {
            throw Refusal.invalid(
                    "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled, GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is required");
        }
        TableParameters.refuseWhatIsNotThere(input);
    }

    private static void readIndexUpdate(Input update) {
        if (update.has("Create")) {
            TableParameters.index(update.get("Create").object(), true, "");
        }
        for (String action : List.of("Update", "Delete")) {
            if (update.has(action)) {
                update.get(action)
                        .object()
                        .get(TableParameters.INDEX_NAME)
                        .required()
                        .name();
                TableParameters.throughput(update.get(action).object());
            }
        }
    }

    static void setBillingMode(Input input, ObjectNode description) {
        String mode = input.get(MODE).oneOf("PROVISIONED", TableParameters.ON_DEMAND);
        if (mode.equals(TableParameters.ON_DEMAND)) {
            description
                    .putObject("BillingModeSummary")
                    .put(MODE, mode)
                    .put("LastUpdateToPayPerRequestDateTime", TableOperations.now());
        } else if (!mode.isEmpty() && description.has("BillingModeSummary")) {
            description.withObjectProperty("BillingModeSummary").put(MODE, mode);
        }
    }

    boolean changesCapacity() {
        return input.has(MODE) || input.has(TableParameters.THROUGHPUT) || !indexUpdates.isEmpty();
    }

    /** Returns the new definition. */
    ObjectNode appliedTo(Table table) {
        ObjectNode definition = table.definition().deepCopy();
        ObjectNode description = definition.withObjectProperty(Table.DESCRIPTION);
        changeCapacity(description);
        TableParameters.copySettings(input, description);
        if (indexUpdates.stream()
                        .filter(update -> update.has("Create") || update.has("Delete"))
                        .count()
                > 1) {
            throw new Refusal(
                    Refusal.Kind.LIMIT_EXCEEDED,
                    "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table");
        }
        indexUpdates.forEach(update -> changeIndex(update, table, description));
        if (description.path(Table.GLOBAL_INDEXES).isEmpty()) {
            description.remove(Table.GLOBAL_INDEXES);
        }
        keepUsedDefinitions(description);
        TableRules.checkDefinition(definition);
        return definition;
    }

    private void changeCapacity(ObjectNode description) {
        JsonNode before = description.path(TableParameters.THROUGHPUT);
        if (input.has(TableParameters.THROUGHPUT)
                && !input.has(MODE)
                && indexUpdates.isEmpty()
                && Stream.of("ReadCapacityUnits", "WriteCapacityUnits")
                        .allMatch(units -> before.path(units).asLong()
                                == throughput.path(units).asLong())) {
            long read = throughput.path("ReadCapacityUnits").asLong();
            long write = throughput.path("WriteCapacityUnits").asLong();
            throw Refusal.invalid(
                    "The provisioned throughput for the table will not change. The requested value equals the current value. Current ReadCapacityUnits provisioned for the table: "
                            + read + ". Requested ReadCapacityUnits: " + read
                            + ". Current WriteCapacityUnits provisioned for the table: " + write
                            + ". Requested WriteCapacityUnits: " + write
                            + ". Refer to the Amazon DynamoDB Developer Guide for current limits and how to request higher limits.");
        }
        setBillingMode(input, description);
        boolean becomesOnDemand = input.has(MODE) && TableRules.isOnDemand(description);
        if (becomesOnDemand || input.has(TableParameters.THROUGHPUT)) {
            description.set(TableParameters.THROUGHPUT, throughput);
        }
        if (becomesOnDemand) {
            description
                    .path(Table.GLOBAL_INDEXES)
                    .forEach(index -> ((ObjectNode) index).set(TableParameters.THROUGHPUT, throughput));
        }
    }

    private static void changeIndex(Input update, Table table, ObjectNode description) {
        ArrayNode indexes = description.withArrayProperty(Table.GLOBAL_INDEXES);
        if (update.has("Create")) {
            ObjectNode index = TableParameters.index(
                    update.get("Create").object(),
                    true,
                    description.path("TableArn").asText());
            if (table.index(TableRules.nameOf(index)) != null) {
                throw Refusal.invalid("Attempting to create an index which already exists");
            }
            indexes.add(index);
            return;
        }
        if (!update.has("Update") && !update.has("Delete")) {
            throw Refusal.invalidParameter(
                    "One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create, GlobalSecondaryIndexUpdate.Delete must not be null");
        }
        Input asked = update.get(update.has("Delete") ? "Delete" : "Update").object();
        String name = asked.get(TableParameters.INDEX_NAME).text();
        int position = IntStream.range(0, indexes.size())
                .filter(i -> TableRules.nameOf(indexes.get(i)).equals(name))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        Refusal.Kind.NOT_FOUND,
                        "Requested resource not found: Index " + name + " for table " + table.name()));
        ObjectNode index = (ObjectNode) (update.has("Delete") ? indexes.remove(position) : indexes.get(position));
        if (asked.has(TableParameters.THROUGHPUT)) {
            index.set(TableParameters.THROUGHPUT, TableParameters.throughput(asked));
        }
        TableParameters.copyOnDemandLimits(asked, index);
    }

    /** The type of an attribute stays while a key has it. */
    private void keepUsedDefinitions(ObjectNode description) {
        Set<String> unlisted = TableRules.usedAttributes(description);
        List<JsonNode> all = Stream.concat(
                        description.path(TableParameters.DEFINITIONS).valueStream(), definitions.valueStream())
                .toList();
        ArrayNode kept = description.putArray(TableParameters.DEFINITIONS);
        for (JsonNode each : all) {
            if (unlisted.remove(each.path("AttributeName").asText())) {
                kept.add(each);
            }
        }
    }
}
