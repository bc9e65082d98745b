package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Expressions;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.LegacyParameters;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.WriteParameters;
import dev.gramme.model.access.Permission;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import dev.gramme.protocol.query.StoredTable;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * DynamoDB's GetItem, PutItem, UpdateItem and DeleteItem. This class checks parameters and permissions and builds the
 * answers; {@link ItemStore} does the reads and writes. PartiQL statements about one item end up here too.
 */
@Singleton
class ItemOperations implements Operations {

    private final Tables tables;
    private final ItemStore items;

    ItemOperations(Tables tables, ItemStore items) {
        this.tables = tables;
        this.items = items;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "GetItem", this::get, "PutItem", this::write, "UpdateItem", this::write, "DeleteItem", this::write);
    }

    /** Reads what GetItem and each table of BatchGetItem have in common. */
    static Projection projection(Input input) {
        Expressions expressions =
                new Expressions(input, List.of(LegacyParameters.ATTRIBUTES), List.of(Expressions.PROJECTION));
        Projection projection = expressions.projection();
        expressions.checkAllUsed();
        return projection == null ? Projection.ALL : projection;
    }

    private Uni<ObjectNode> get(Call call) {
        String name = call.tableName();
        Input input = call.input();
        Input.Member given = input.get("Key").required();
        Capacity.Wanted wanted = Capacity.Wanted.of(input);
        boolean isConsistent = input.get("ConsistentRead").flag(false);
        input.check();
        Item key = WireItems.item(given.json());
        Projection projection = projection(input);
        return get(call, new ItemRead(tables.require(call, name), key, projection, List.of()), isConsistent, wanted);
    }

    /** Checks the read at once, and carries it out at the subscription. */
    Uni<ObjectNode> get(Call call, ItemRead read, boolean isConsistent, Capacity.Wanted wanted) {
        StoredTable stored = read.stored();
        read.checkAgainstTable();
        call.require(Permission.READ, stored.table(), read.key());
        return items.get(call, stored, stored.keyOf(read.key()), isConsistent, call.memoryForReads())
                .map(found -> {
                    Capacity capacity = new Capacity(stored.table(), wanted);
                    capacity.read(
                            null,
                            capacity.isWanted() ? found.map(Item::itemBytes).orElse(0) : 0,
                            isConsistent);
                    ObjectNode answer = Replies.object();
                    found.flatMap(read::shown).ifPresent(item -> answer.set("Item", call.shown(item)));
                    return capacity.addTo(answer);
                });
    }

    private Uni<ObjectNode> write(Call call) {
        String name = call.tableName();
        WriteParameters asked = WriteParameters.of(call);
        return write(call, tables.require(call, name), asked);
    }

    /** Checks the write at once, and carries it out at the subscription. */
    Uni<ObjectNode> write(Call call, StoredTable stored, WriteParameters asked) {
        Table table = stored.table();
        asked.checkAgainst(table);
        call.require(Permission.WRITE, table, asked.item());
        if (asked.tellsWhatIsStored()) {
            call.require(Permission.READ, table, asked.item());
        }
        return items.write(stored, asked.toWrite(table), call).map(result -> {
            ObjectNode answer = Replies.object();
            if (!result.attributes().isEmpty()) {
                answer.set("Attributes", StoredItems.raw(result.attributes()));
            }
            if (asked.wantsMetrics()) {
                collectionMetrics(table, asked.item())
                        .ifPresent(metrics -> answer.set("ItemCollectionMetrics", metrics));
            }
            Capacity capacity = new Capacity(table, asked.capacity());
            capacity.wrote(result);
            return capacity.addTo(answer);
        });
    }

    /**
     * Returns the ItemCollectionMetrics, which only tables with local indexes have. They warn of a size limit that
     * Gramme does not have, so they always report the smallest range.
     */
    static Optional<ObjectNode> collectionMetrics(Table table, Item item) {
        if (table.indexes().stream().allMatch(TableIndex::isGlobal)) {
            return Optional.empty();
        }
        ObjectNode metrics = Replies.object()
                .set(
                        "ItemCollectionKey",
                        WireItems.json(item.only(List.of(table.key().hash().name()))));
        metrics.putArray("SizeEstimateRangeGB").add(0.0).add(1.0);
        return Optional.of(metrics);
    }
}
