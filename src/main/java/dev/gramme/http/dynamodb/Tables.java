package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.AuditLog;
import dev.gramme.http.Client;
import dev.gramme.model.access.Right;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds tables among the buckets, and stores their definitions. */
@Singleton
class Tables {
    private static final String LAST_CHANGE = "LastChange";

    private final Buckets buckets;
    private final AccessKeys keys;
    private final AuditLog auditLog;
    private final Turns<String> changes = new Turns<>();

    /** By the name of the bucket, so that no request parses a definition. */
    private final Map<String, StoredTable> parsed = new ConcurrentHashMap<>();

    Tables(Buckets buckets, AccessKeys keys, AuditLog auditLog) {
        this.buckets = buckets;
        this.keys = keys;
        this.auditLog = auditLog;
    }

    @Nullable
    StoredTable find(String name) {
        for (BucketProperties bucket : TableBuckets.of(name, buckets.all()).reversed()) {
            StoredTable table = in(bucket);
            if (table != null) {
                return table;
            }
        }
        return null;
    }

    /** For operations on items. Only a client with some right for the table learns whether it exists. */
    StoredTable require(Call call, String name) {
        call.requireToSee(name);
        return require(name, "Requested resource not found");
    }

    /** For operations on tables. */
    StoredTable requireByName(String name) {
        return require(name, "Requested resource not found: Table: " + name + " not found");
    }

    StoredTable require(String name, String otherwise) {
        StoredTable table = find(name);
        if (table == null) {
            throw new Refusal(Refusal.Kind.NOT_FOUND, otherwise);
        }
        return table;
    }

    /** Whether the cluster remembers a table of this name, also a deleted one. */
    boolean remembers(String name) {
        return !TableBuckets.of(name, buckets.all()).isEmpty();
    }

    /** By their names. */
    SortedMap<String, StoredTable> all() {
        SortedMap<String, StoredTable> all = new TreeMap<>();
        buckets.all().values().stream()
                .map(this::in)
                .filter(Objects::nonNull)
                .forEach(table -> all.put(table.table().name(), table));
        return all;
    }

    private @Nullable StoredTable in(BucketProperties bucket) {
        TableDefinition definition = bucket.table();
        if (definition == null || definition.isDeleted()) {
            parsed.remove(bucket.bucket());
            return null;
        }
        return parsed.compute(bucket.bucket(), (name, known) -> {
            if (known != null && known.bucket().equals(bucket)) {
                return known;
            }
            Table table = Table.parse(name, definition.text());
            return table == null ? null : new StoredTable(table, bucket, buckets.partitions());
        });
    }

    /**
     * Carries out a change of a table, after this node's earlier ones. Like all that needs the right {@code admin}, it
     * is logged, and most members must confirm the client's key first.
     */
    Uni<ObjectNode> change(Call call, String name, Supplier<Uni<ObjectNode>> change) {
        call.require(Right.ADMIN, name, null);
        AuditLog.describe(
                call.http(),
                StoredItems.bytes(
                        Replies.object().put("operation", call.operation()).put("table", name)));
        auditLog.logWhenAnswered(call.http());
        Client client = call.client();
        return changes.run(
                name,
                () -> client == null
                        ? change.get()
                        : keys.compare(false).chain(compared -> {
                            if (!compared.isMajority()) {
                                throw new Refusal(
                                        Refusal.Kind.UNAVAILABLE,
                                        "Most members must confirm the access key first. Not heard from: "
                                                + compared.others());
                            }
                            if (keys.table().named(client.name()).isEmpty()) {
                                throw new Refusal(Refusal.Kind.ACCESS_DENIED, "The access key was removed.");
                            }
                            return change.get();
                        }));
    }

    Uni<?> create(Table table) {
        boolean merges = table.isAlwaysWritable();
        String name = TableBuckets.next(table.name(), merges, buckets.all(), System.currentTimeMillis());
        int majority = buckets.replicas() / 2 + 1;
        BucketProperties bucket = new BucketProperties(
                name, merges ? ConflictPolicy.MERGE : ConflictPolicy.STRONG, majority, majority, 0);
        // Nobody has written to this bucket, so it may become strong at once, and its indexes are built.
        return store(bucket.withRecords(), table, Index::built);
    }

    /**
     * Changes a table, unless an earlier attempt of this call was its last change.
     *
     * @param change changes a copy of the definition
     */
    Uni<?> update(Call call, StoredTable before, Consumer<ObjectNode> change) {
        if (before.table().definition().path(LAST_CHANGE).asText().equals(call.id())) {
            return Uni.createFrom().voidItem();
        }
        ObjectNode definition = before.table().definition().deepCopy().put(LAST_CHANGE, call.id());
        change.accept(definition);
        TableRules.checkDefinition(definition);
        return store(before.bucket(), Table.of(definition), index -> index);
    }

    private Uni<?> store(BucketProperties bucket, Table table, UnaryOperator<Index> asked) {
        Indexes indexes = Indexes.of(
                table.indexes().stream().map(TableIndex::inBucket).map(asked).toList());
        return set(bucket.with(indexes)
                .with(new TableDefinition(StoredItems.bytes(table.definition()).text(), false)));
    }

    /**
     * Deletes the table, and any that another node has created under its name at the same time. {@link TableUpkeep}
     * deletes the items.
     */
    Uni<?> delete(String name) {
        Uni<?> all = Uni.createFrom().voidItem();
        for (BucketProperties bucket : TableBuckets.of(name, buckets.all())) {
            if (in(bucket) != null) {
                all = all.chain(() -> set(bucket.with(Indexes.NONE).with(TableDefinition.DELETED_WITH_ITEMS)));
            }
        }
        return all;
    }

    /** Waits until all members that are up know of it, because the client's next request may go to any of them. */
    private Uni<?> set(BucketProperties bucket) {
        return buckets.set(bucket)
                .onFailure(IllegalArgumentException.class)
                .transform(refused -> new Refusal(Refusal.Kind.LIMIT_EXCEEDED, String.valueOf(refused.getMessage())))
                .call(() -> keys.compare(true));
    }
}
