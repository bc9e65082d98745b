package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/**
 * Creates, describes, lists, updates and deletes tables. Each change is complete when it is answered, but for the build
 * of an index.
 */
@Singleton
class TableOperations implements Operations {
    private static final int MAX_LISTED = 100;
    private static final String CHANGED = "TableDescription";

    private final Tables tables;
    private final TableSizes sizes;
    private final IndexBuilds builds;

    TableOperations(Tables tables, TableSizes sizes, IndexBuilds builds) {
        this.tables = tables;
        this.sizes = sizes;
        this.builds = builds;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "CreateTable",
                this::create,
                "DescribeTable",
                this::describe,
                "ListTables",
                this::list,
                "UpdateTable",
                this::update,
                "DeleteTable",
                this::delete);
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
        String arn = "arn:aws:dynamodb:" + call.region() + ":000000000000:table/" + name;
        ObjectNode definition = Replies.object();
        ObjectNode description = definition
                .putObject(Table.DESCRIPTION)
                .put("TableName", name)
                .put("TableArn", arn)
                .put(
                        "TableId",
                        UUID.nameUUIDFromBytes(call.idempotencyKey().array()).toString())
                .put("CreationDateTime", now());
        description.set(
                TableParameters.DEFINITIONS,
                TableParameters.definitions(
                        input.get(TableParameters.DEFINITIONS).required()));
        description.set(TableParameters.KEY_SCHEMA, TableParameters.keySchema(input));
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
        input.check();
        TableRules.checkDefinition(definition);
        TableParameters.refuseWhatIsNotThere(input);
        return tables.change(call, name, () -> {
            StoredTable present = tables.find(name);
            // A table with the same id is from an earlier attempt of this call.
            if (present != null
                    && !present.table()
                            .definition()
                            .path(Table.DESCRIPTION)
                            .path("TableId")
                            .equals(description.path("TableId"))) {
                throw new Refusal(Refusal.Kind.IN_USE, "Table already exists: " + name);
            }
            Table table = Table.of(definition);
            Uni<?> created =
                    present == null ? tables.create(table) : Uni.createFrom().voidItem();
            return created.map(done -> Replies.object().set(CHANGED, shown(table, "CREATING")));
        });
    }

    /** In seconds. */
    static BigDecimal now() {
        return BigDecimal.valueOf(System.currentTimeMillis(), 3);
    }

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
        return withBuilds(tables.requireByName(name), "ACTIVE")
                .map(shown -> Replies.object().set(Table.DESCRIPTION, shown));
    }

    private Uni<ObjectNode> withBuilds(StoredTable stored, String status) {
        BucketPage.BucketSize size = sizes.of(stored.bucket().bucket());
        ObjectNode shown =
                shown(stored.table(), status).put("ItemCount", size.keys()).put("TableSizeBytes", size.bytes());
        Uni<?> all = Uni.createFrom().voidItem();
        for (JsonNode each : shown.path(Table.GLOBAL_INDEXES)) {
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

    private Uni<ObjectNode> list(Call call) {
        String after = call.input().get("ExclusiveStartTableName").name().text();
        long limit = call.input().get("Limit").number(1, MAX_LISTED, MAX_LISTED);
        call.input().check();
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
        TableUpdate update = new TableUpdate(call.input());
        return tables.change(call, name, () -> {
            StoredTable before = tables.requireByName(name);
            return tables.update(before, Table.of(update.appliedTo(before.table())))
                    .chain(() ->
                            withBuilds(tables.requireByName(name), update.changesCapacity() ? "UPDATING" : "ACTIVE"))
                    .map(shown -> Replies.object().set(CHANGED, shown));
        });
    }

    private Uni<ObjectNode> delete(Call call) {
        String name = nameOf(call);
        return tables.change(call, name, () -> {
            ObjectNode shown = shown(tables.requireByName(name).table(), "DELETING");
            if (shown.path("DeletionProtectionEnabled").asBoolean()) {
                throw Refusal.invalid(
                        "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
            }
            return tables.delete(name).map(done -> Replies.object().set(CHANGED, shown));
        });
    }
}
