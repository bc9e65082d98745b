package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.catalogue.NewStreams;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.LenientDefinitions;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.model.access.Permission;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * DynamoDB's CreateTable, DescribeTable, ListTables, UpdateTable and DeleteTable. This class builds and shows the JSON
 * definitions of tables, and {@link Tables} stores them.
 *
 * <p>Unlike at AWS, a change is complete when it is answered, even if the answer says CREATING or UPDATING. Only a new
 * index is built in the background.
 */
@Singleton
class TableOperations implements Operations {
    private static final int MAX_LISTED = 100;
    private static final int MAX_REMEMBERED_DELETES = 1_024;
    private static final String CHANGED = "TableDescription";

    /** The answers to this node's last deletes by call id, for retries. Other changes store that id in the table. */
    private final SequencedMap<String, ObjectNode> deletes = new LinkedHashMap<>();

    private final Tables tables;
    private final Changes changes;
    private final TableSizes sizes;
    private final IndexBuilds builds;
    private final DeclaredFeatures declared;
    private final boolean isLenient;
    private final boolean isForTests;

    TableOperations(
            Tables tables,
            Changes changes,
            TableSizes sizes,
            IndexBuilds builds,
            DeclaredFeatures declared,
            NodeConfig config) {
        this.tables = tables;
        this.changes = changes;
        this.sizes = sizes;
        this.builds = builds;
        this.declared = declared;
        this.isLenient = config.get(Settings.LENIENT_TABLES);
        this.isForTests = config.get(Settings.TEST_TABLES);
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "CreateTable", this::create,
                "DescribeTable", this::describe,
                "ListTables", this::list,
                "UpdateTable", this::update,
                "DeleteTable", this::delete);
    }

    private static String nameOf(Call call) {
        if (!call.input().has("TableName")) {
            throw Refusal.invalid("The parameter 'TableName' is required but was not present in the request");
        }
        return call.tableName();
    }

    private Uni<ObjectNode> create(Call call) {
        String name = nameOf(call);
        Input input = call.input();
        String arn = arnOf(call, name);
        ObjectNode definition = Replies.object();
        ObjectNode description = definition
                .putObject(Table.DESCRIPTION)
                .put("TableName", name)
                .put("TableArn", arn)
                .put("TableId", call.id())
                .put("CreationDateTime", now());
        description.set(
                TableParameters.DEFINITIONS,
                TableParameters.definitions(
                        input.get(TableParameters.DEFINITIONS).required()));
        description.set(TableParameters.KEY_SCHEMA, TableParameters.keySchema(input, /* isOfGlobalIndex= */ false));
        for (String kind : List.of(Table.LOCAL_INDEXES, Table.GLOBAL_INDEXES)) {
            if (input.has(kind)) {
                description
                        .putArray(kind)
                        .addAll(input.get(kind).objects().stream()
                                .map(index -> TableParameters.index(index, kind.equals(Table.GLOBAL_INDEXES), arn))
                                .toList());
            }
        }
        TableUpdate.setBillingMode(input, description);
        description.set(TableParameters.THROUGHPUT, TableParameters.throughput(input));
        TableParameters.copySettings(input, description);
        TableParameters.tags(input.get("Tags")).forEach(definition.putObject(Table.TAGS)::put);
        String view = StreamSettings.viewIn(input);
        input.check();
        if (isLenient && !TableRules.indexes(description).isEmpty()) {
            LenientDefinitions.dropUnused(
                    description.withArrayProperty(TableParameters.DEFINITIONS),
                    TableRules.usedAttributes(description),
                    name);
        }
        if (isForTests) {
            definition.put(Table.SINGLE_SHARD, true);
        }
        TableRules.checkDefinition(definition);
        StreamSettings.set(view, definition);
        TableParameters.refuseWhatIsNotThere(input);
        declared.checkEncryption(input);
        return tables.change(call, name, () -> {
            Table table = Table.of(definition);
            return tables.create(table).map(done -> {
                ObjectNode shown = shown(table, "CREATING");
                Optional.ofNullable(tables.find(name)).ifPresent(stored -> StreamSettings.show(stored, shown));
                return Replies.object().set(CHANGED, shown);
            });
        });
    }

    private static String arnOf(Call call, String name) {
        return "arn:aws:dynamodb:" + call.region() + ":000000000000:table/" + name;
    }

    /** In seconds. */
    static BigDecimal now() {
        return BigDecimal.valueOf(System.currentTimeMillis(), 3);
    }

    /** Returns a copy of the table's description with this status, and with all sizes 0. */
    private static ObjectNode shown(Table table, String status) {
        ObjectNode shown = table.definition()
                .withObjectProperty(Table.DESCRIPTION)
                .deepCopy()
                .put("TableStatus", status)
                .put("ItemCount", 0)
                .put("TableSizeBytes", 0);
        TableRules.indexes(shown)
                .forEach(index -> ((ObjectNode) index).put("ItemCount", 0).put("IndexSizeBytes", 0));
        shown.path(Table.GLOBAL_INDEXES)
                .forEach(index ->
                        ((ObjectNode) index).put("IndexStatus", status.equals("UPDATING") ? "ACTIVE" : status));
        return shown;
    }

    private Uni<ObjectNode> describe(Call call) {
        String name = nameOf(call);
        call.requireToSee(name);
        return withBuilds(call, tables.requireByName(call, name), "ACTIVE")
                .map(shown -> Replies.object().set(Table.DESCRIPTION, shown));
    }

    /**
     * Returns the full description: with the table's size if the client may read it, with its stream, and with the
     * status CREATING for each global index that is still being built.
     */
    private Uni<ObjectNode> withBuilds(Call call, StoredTable stored, String status) {
        ObjectNode shown = shown(stored.table(), status);
        showThroughput(shown);
        StreamSettings.show(stored, shown);
        Uni<?> all = Uni.createFrom().voidItem();
        if (call.mayRead(stored.table().name(), null)) {
            all = (isForTests
                            ? sizes.current(stored.bucket())
                            : Uni.createFrom().item(sizes.of(stored.bucket().bucket())))
                    .invoke(size -> shown.put("ItemCount", size.keys()).put("TableSizeBytes", size.bytes()));
        }
        for (JsonNode each : shown.path(Table.GLOBAL_INDEXES)) {
            showThroughput((ObjectNode) each);
            Index index = stored.inBucket(Objects.requireNonNull(stored.table().index(TableRules.nameOf(each))));
            all = all.chain(() -> builds.partitionsDone(stored.bucket().bucket(), index))
                    .invoke(done -> {
                        if (done < stored.partitions()) {
                            ((ObjectNode) each).put("IndexStatus", "CREATING").put("Backfilling", true);
                        }
                    });
        }
        return all.replaceWith(shown);
    }

    /** Terraform waits for the warm throughput. Unless a client has set it, it is that of a new table at AWS. */
    private static void showThroughput(ObjectNode tableOrIndex) {
        ObjectNode units = tableOrIndex.withObjectProperty(TableParameters.THROUGHPUT);
        TableUpdate.resetDecreases(units);
        boolean isProvisioned = TableParameters.hasThroughput(tableOrIndex);
        ObjectNode warm = Replies.object()
                .put(
                        "ReadUnitsPerSecond",
                        isProvisioned ? units.path("ReadCapacityUnits").asLong() : 12_000)
                .put(
                        "WriteUnitsPerSecond",
                        isProvisioned ? units.path("WriteCapacityUnits").asLong() : 4_000)
                .put("Status", "ACTIVE");
        warm.setAll(tableOrIndex.withObjectProperty(TableParameters.WARM_THROUGHPUT));
        tableOrIndex.set(TableParameters.WARM_THROUGHPUT, warm);
    }

    private Uni<ObjectNode> list(Call call) {
        String after = call.input().get("ExclusiveStartTableName").name().text();
        long limit = call.input().get("Limit").number(1, MAX_LISTED, MAX_LISTED);
        call.input().check();
        // Appending \0 gives the first name that sorts after the given one.
        List<String> names = tables.all().tailMap(after + '\0').keySet().stream()
                .filter(call::maySee)
                .toList();
        ObjectNode answer = Replies.object();
        names.stream().limit(limit).forEach(answer.putArray("TableNames")::add);
        return Uni.createFrom()
                .item(names.size() > limit ? answer.put("LastEvaluatedTableName", names.get((int) limit - 1)) : answer);
    }

    private Uni<ObjectNode> update(Call call) {
        String name = nameOf(call);
        Table implied = isLenient && tables.find(name) instanceof StoredTable stored ? stored.table() : null;
        TableUpdate update = new TableUpdate(call.input(), implied);
        declared.checkEncryption(call.input());
        call.require(Permission.ADMIN, name, null);
        // The members are asked again afterwards, so that they know of a new stream when the client gets its answer.
        Uni<?> updated = StreamSettings.viewIn(call.input()).isEmpty()
                ? tables.update(call, name, Tables.notFound(name), update::applyTo)
                : tables.requireMembersForStream(name)
                        .chain(() -> beginStream(call, name, update))
                        .chain(() -> tables.requireMembersForStream(name))
                        .call(absent -> NewStreams.awaitLeases(
                                absent, tables.requireByName(name).bucket()));
        return updated.chain(() ->
                        withBuilds(call, tables.requireByName(name), update.changesCapacity() ? "UPDATING" : "ACTIVE"))
                .map(shown -> Replies.object().set(CHANGED, shown));
    }

    /**
     * Applies an update that enables a stream. The previous stream must have published all its records first, because a
     * key keeps the unsent changes of only one stream.
     */
    private Uni<?> beginStream(Call call, String name, TableUpdate update) {
        BucketProperties checked = tables.requireByName(name).bucket();
        return changes.isReadyForNextStream(checked)
                .chain(isReady -> tables.update(call, name, Tables.notFound(name), (definition, table) -> {
                    update.applyTo(definition, table);
                    // Another request may have disabled a stream since the check.
                    if (!isReady
                            || !checked.endedStreams()
                                    .containsAll(
                                            tables.requireByName(name).bucket().endedStreams())) {
                        throw new Refusal(
                                Refusal.Kind.UNAVAILABLE,
                                "The table's previous stream is still publishing its last records: try again in a few seconds");
                    }
                }));
    }

    private Uni<ObjectNode> delete(Call call) {
        String name = nameOf(call);
        return tables.change(call, name, () -> {
            ObjectNode earlier = earlierAnswer(call);
            return earlier != null
                    ? Uni.createFrom().item(earlier)
                    : tables.delete(name, TableOperations::refuseIfProtected)
                            .map(deleted -> deleted.map(table -> remember(call, deleting(table)))
                                    .orElseGet(() -> deletedBefore(call, name)));
        });
    }

    private static void refuseIfProtected(Table table) {
        if (table.definition()
                .path(Table.DESCRIPTION)
                .path("DeletionProtectionEnabled")
                .asBoolean()) {
            throw Refusal.invalid(
                    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
        }
    }

    private static ObjectNode deleting(Table table) {
        ObjectNode shown = shown(table, "DELETING")
                .remove(List.of(
                        TableParameters.KEY_SCHEMA,
                        TableParameters.DEFINITIONS,
                        TableParameters.WARM_THROUGHPUT,
                        Table.LOCAL_INDEXES,
                        Table.GLOBAL_INDEXES,
                        "CreationDateTime"));
        return Replies.object().set(CHANGED, shown);
    }

    private synchronized ObjectNode remember(Call call, ObjectNode answer) {
        deletes.putLast(call.id(), answer);
        if (deletes.size() > MAX_REMEMBERED_DELETES) {
            deletes.pollFirstEntry();
        }
        return answer;
    }

    /** Returns null unless an earlier attempt at this node has deleted the table. */
    private synchronized @Nullable ObjectNode earlierAnswer(Call call) {
        return deletes.get(call.id());
    }

    /** An earlier attempt at another node may have deleted the table. Then only its name is known. */
    private ObjectNode deletedBefore(Call call, String name) {
        if (call.attempt() <= 1 || !tables.remembers(name)) {
            throw new Refusal(Refusal.Kind.NOT_FOUND, Tables.notFound(name));
        }
        ObjectNode answer = Replies.object();
        answer.putObject(CHANGED)
                .put("TableName", name)
                .put("TableArn", arnOf(call, name))
                .put("TableStatus", "DELETING");
        return answer;
    }
}
