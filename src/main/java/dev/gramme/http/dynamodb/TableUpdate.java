package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.LenientDefinitions;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One UpdateTable request. The constructor parses it and checks all that does not depend on the table. {@link #applyTo}
 * then edits a copy of the table's definition, when {@link Tables#update} asks for it.
 *
 * <p>A definition is JSON. Its member {@code Table}, the <i>description</i>, is what DescribeTable shows. {@link Input}
 * collects violated constraints instead of throwing, and {@code check()} reports them all at once, as AWS does.
 * Capacity units are validated and stored, but limit nothing.
 */
final class TableUpdate {
    private static final String MODE = "BillingMode";
    private static final String INDEX_UPDATES = "GlobalSecondaryIndexUpdates";
    private static final String DECREASES = "NumberOfDecreasesToday";
    private static final String LAST_DECREASE = "LastDecreaseDateTime";
    private static final List<String> ACTIONS = List.of("Create", "Update", "Delete");

    private final Input input;
    /** The AttributeDefinitions of the request. */
    private final ArrayNode definitions;

    private final ObjectNode throughput;
    private final List<Input> indexUpdates;
    private final String streamView;

    /**
     * @param implied the table whose definitions the request need not repeat; null for AWS's rules
     * @throws Refusal if the parameters are invalid for any table
     */
    TableUpdate(Input input, @Nullable Table implied) {
        this.input = input;
        this.definitions = TableParameters.definitions(input.get(TableParameters.DEFINITIONS));
        this.throughput = TableParameters.throughput(input);
        this.indexUpdates = input.get(INDEX_UPDATES).objects();
        this.streamView = StreamSettings.viewIn(input);
        // These read the other parameters, to find what is wrong with them before the table is looked for.
        setBillingMode(input, Replies.object());
        TableParameters.copySettings(input, Replies.object());
        indexUpdates.forEach(TableUpdate::readIndexUpdate);
        input.check();
        TableParameters.refuseWhatIsNotThere(input);
        if (indexUpdates.isEmpty()
                && Stream.of(
                                MODE,
                                TableParameters.THROUGHPUT,
                                "DeletionProtectionEnabled",
                                "TableClass",
                                TableParameters.ON_DEMAND_THROUGHPUT,
                                TableParameters.WARM_THROUGHPUT,
                                "StreamSpecification",
                                "SSESpecification")
                        .noneMatch(input::has)) {
            throw Refusal.invalid(
                    "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled, GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is required");
        }
        if (input.get(MODE).text().equals(TableParameters.ON_DEMAND)) {
            TableRules.checkBilling(true, input.has(TableParameters.THROUGHPUT));
        }
        checkIndexUpdates(implied);
    }

    private void checkIndexUpdates(@Nullable Table implied) {
        Set<String> names = new HashSet<>();
        for (Input update : indexUpdates) {
            List<String> actions = ACTIONS.stream().filter(update::has).toList();
            if (actions.size() != 1) {
                throw Refusal.invalidParameter(
                        actions.isEmpty()
                                ? "One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create, GlobalSecondaryIndexUpdate.Delete must not be null"
                                : "Only one global secondary index action is allowed per GlobalSecondaryIndexUpdate object");
            }
            Input asked = update.get(actions.getFirst()).object();
            String name = asked.get(TableParameters.INDEX_NAME).text();
            if (!names.add(name)) {
                throw Refusal.invalidParameter(
                        "Only one global secondary index update per index is allowed simultaneously. Index: " + name);
            }
            if (update.has("Create")) {
                ObjectNode index = TableParameters.index(asked, /* isGlobal= */ true, "");
                if (implied != null) {
                    LenientDefinitions.addKnown(definitions, TableRules.keyOf(index), implied);
                }
                TableRules.checkNewIndex(index, definitions);
            }
            if (update.has("Update")
                    && Stream.of(
                                    TableParameters.THROUGHPUT,
                                    TableParameters.ON_DEMAND_THROUGHPUT,
                                    TableParameters.WARM_THROUGHPUT)
                            .noneMatch(asked::has)) {
                throw Refusal.invalidParameter("No throughput is specified for index: " + name);
            }
        }
        if (indexUpdates.stream().filter(update -> !update.has("Update")).count() > 1) {
            throw new Refusal(
                    Refusal.Kind.LIMIT_EXCEEDED,
                    "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table");
        }
    }

    /** Reads the parameters only to collect their violations in the input. The results are discarded. */
    private static void readIndexUpdate(Input update) {
        if (update.has("Create")) {
            TableParameters.index(update.get("Create").object(), /* isGlobal= */ true, /* tableArn= */ "");
        }
        for (String action : List.of("Update", "Delete")) {
            if (update.has(action)) {
                update.get(action)
                        .object()
                        .get(TableParameters.INDEX_NAME)
                        .required()
                        .name();
                TableParameters.throughput(update.get(action).object());
                TableParameters.copyUnits(update.get(action).object(), Replies.object());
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

    /** @param definition a copy of the table's */
    void applyTo(ObjectNode definition, Table table) {
        ObjectNode description = definition.withObjectProperty(Table.DESCRIPTION);
        changeCapacity(description);
        TableParameters.copySettings(input, description);
        indexUpdates.forEach(update -> changeIndex(update, table, description));
        if (description.path(Table.GLOBAL_INDEXES).isEmpty()) {
            description.remove(Table.GLOBAL_INDEXES);
        }
        keepUsedDefinitions(description);
        if (input.has(Table.STREAM)) {
            StreamSettings.update(streamView, definition, table);
        }
    }

    /**
     * A switch to on-demand resets the units of the table and its global indexes. Otherwise given units are set, and as
     * at AWS, it is an error if they change nothing and no index is updated either.
     */
    private void changeCapacity(ObjectNode description) {
        setBillingMode(input, description);
        if (input.has(MODE) && TableRules.isOnDemand(description)) {
            description.set(TableParameters.THROUGHPUT, throughput);
            description
                    .path(Table.GLOBAL_INDEXES)
                    .forEach(index -> ((ObjectNode) index).set(TableParameters.THROUGHPUT, throughput.deepCopy()));
        } else if (input.has(TableParameters.THROUGHPUT)
                && !changeUnits(description, throughput)
                && indexUpdates.isEmpty()) {
            throw unchanged("table", throughput);
        }
    }

    /** Sets the provisioned units of a table or an index, and returns whether they differ from the present ones. */
    private static boolean changeUnits(ObjectNode tableOrIndex, JsonNode asked) {
        ObjectNode units = tableOrIndex.withObjectProperty(TableParameters.THROUGHPUT);
        boolean isIncrease = false;
        boolean isDecrease = false;
        for (String name : List.of("ReadCapacityUnits", "WriteCapacityUnits")) {
            isIncrease |= asked.path(name).asLong() > units.path(name).asLong();
            isDecrease |= asked.path(name).asLong() < units.path(name).asLong();
            units.set(name, asked.path(name));
        }
        if (isIncrease) {
            units.put("LastIncreaseDateTime", TableOperations.now());
        }
        if (isDecrease) {
            resetDecreases(units);
            units.put(DECREASES, units.path(DECREASES).asInt() + 1).put(LAST_DECREASE, TableOperations.now());
        }
        return isIncrease || isDecrease;
    }

    /** The count of decreases is reset at midnight, UTC. */
    static void resetDecreases(ObjectNode units) {
        if (TimeUnit.SECONDS.toDays(units.path(LAST_DECREASE).asLong())
                < TimeUnit.MILLISECONDS.toDays(System.currentTimeMillis())) {
            units.put(DECREASES, 0);
        }
    }

    private static Refusal unchanged(String subject, JsonNode units) {
        return Refusal.invalid(String.format(
                Locale.ROOT,
                "The provisioned throughput for the %1$s will not change. The requested value equals the current value. Current ReadCapacityUnits provisioned for the %1$s: %2$s. Requested ReadCapacityUnits: %2$s. Current WriteCapacityUnits provisioned for the %1$s: %3$s. Requested WriteCapacityUnits: %3$s. Refer to the Amazon DynamoDB Developer Guide for current limits and how to request higher limits.",
                subject,
                units.path("ReadCapacityUnits"),
                units.path("WriteCapacityUnits")));
    }

    private void changeIndex(Input update, Table table, ObjectNode description) {
        ArrayNode indexes = description.withArrayProperty(Table.GLOBAL_INDEXES);
        if (update.has("Create")) {
            ObjectNode index = TableParameters.index(
                    update.get("Create").object(),
                    true,
                    description.path("TableArn").asText());
            if (table.index(TableRules.nameOf(index)) != null) {
                throw Refusal.invalid("Attempting to create an index which already exists");
            }
            checkNotRedefined(description.path(TableParameters.DEFINITIONS), TableRules.keyOf(index));
            indexes.add(index);
            return;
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
        ObjectNode units = TableParameters.throughput(asked);
        if (asked.has(TableParameters.THROUGHPUT) && !changeUnits(index, units)) {
            throw unchanged("index " + name, units);
        }
        TableParameters.copyUnits(asked, index);
    }

    private void checkNotRedefined(JsonNode present, List<String> newKey) {
        for (JsonNode known : present) {
            if (newKey.contains(known.path("AttributeName").asText())
                    && definitions
                            .valueStream()
                            .anyMatch(given -> given.path("AttributeName").equals(known.path("AttributeName"))
                                    && !given.equals(known))) {
                throw Refusal.invalidParameter(
                        "Attributes cannot be redefined. Please check that your attribute has the same type as previously defined. Existing definition: "
                                + known);
            }
        }
    }

    /**
     * Keeps one definition for each attribute that a key of the table or of an index uses, and drops the others. The
     * present definition wins over one in the request.
     */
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
