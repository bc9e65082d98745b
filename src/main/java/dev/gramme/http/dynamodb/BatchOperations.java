package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.Client;
import dev.gramme.model.access.Right;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.WireItems;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * BatchGetItem and BatchWriteItem. Their items are carried out at once, each alone; those that fail come back as
 * unprocessed.
 */
@Singleton
class BatchOperations implements Operations {
    private static final int MAX_KEYS = 100;
    private static final int MAX_WRITES = 25;
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    /**
     * One item of a batch.
     *
     * @param record takes the result into the answer, and says whether there was room for it
     * @param postpone puts the item among the unprocessed ones
     */
    private record Part<T>(Uni<T> task, Predicate<T> record, Runnable postpone) {
        /**
         * Never fails. The result must be taken in the order of the request, and returns the failure if there was one.
         */
        Uni<Supplier<Optional<Throwable>>> run() {
            return task.onItemOrFailure().transform((result, failure) -> () -> {
                if (failure != null || !record.test(result)) {
                    postpone.run();
                }
                return Optional.ofNullable(failure);
            });
        }
    }

    private final Tables tables;
    private final ItemStore items;

    BatchOperations(Tables tables, ItemStore items) {
        this.tables = tables;
        this.items = items;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("BatchGetItem", this::get, "BatchWriteItem", this::write);
    }

    private static Map<String, Input.Member> requestItems(Call call) {
        boolean isWrite = call.operation().equals("BatchWriteItem");
        Input.Member given = call.input().terse().get("RequestItems");
        if (isWrite && given.entries().isEmpty()) {
            throw Refusal.invalid("The requestItems parameter is required for BatchWriteItem");
        }
        given.required().length(1, Integer.MAX_VALUE);
        if (!given.entries().keySet().stream()
                .allMatch(name -> Call.nameIn(name).matches("[a-zA-Z0-9_.-]{3,255}"))) {
            given.violates(
                    "Map keys must satisfy constraint: [Member must have length less than or equal to 255, Member must have length greater than or equal to 3, Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+]");
        }
        return (isWrite ? call.input().get("RequestItems") : given).entries();
    }

    private Uni<ObjectNode> get(Call call) {
        Map<String, Input.Member> asked = requestItems(call);
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        checkCount(
                call,
                asked.values().stream()
                        .mapToInt(each -> each.object()
                                .get("Keys")
                                .required()
                                .length(1, MAX_KEYS)
                                .elements()
                                .size())
                        .sum(),
                MAX_KEYS);
        Map<String, Projection> projections = new LinkedHashMap<>();
        asked.forEach((name, given) -> projections.put(name, ItemOperations.projection(given.object())));
        Map<String, List<Item>> keysByTable = itemsByTable(
                asked, given -> given.object().get("Keys").elements().stream().map(key -> WireItems.item(key.json())));
        ObjectNode answer = Replies.object();
        answer.putObject("UnprocessedKeys");
        List<Part<?>> parts = new ArrayList<>();
        List<Capacity> capacities = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        keysByTable.forEach((name, keys) -> {
            Input.Member given = Objects.requireNonNull(asked.get(name));
            Projection projection = Objects.requireNonNull(projections.get(name));
            boolean isConsistent = given.object().get("ConsistentRead").flag(false);
            StoredTable stored = tables.require(call, Call.nameIn(name));
            keys.forEach(stored.table()::checkKey);
            projection.paths().forEach(path -> path.checkAgainst(stored.table()));
            keys.forEach(key -> call.require(Right.READ, stored.table(), key));
            Capacity capacity = new Capacity(stored.table(), wanted);
            capacities.add(capacity);
            ArrayNode found = answer.withObjectProperty("Responses").putArray(name);
            Predicate<Optional<Item>> record = item -> {
                int size = item.map(Item::itemBytes).orElse(0);
                boolean fits = bytes.addAndGet(size) <= MAX_ANSWER_BYTES;
                if (fits) {
                    capacity.read(null, size, isConsistent);
                    item.map(projection::of).map(WireItems::json).ifPresent(found::add);
                }
                return fits;
            };
            keys.forEach(key -> parts.add(new Part<>(
                    items.get(stored, stored.keyOf(key), isConsistent),
                    record,
                    () -> unprocessedKeys(answer, name, given).add(WireItems.json(key)))));
        });
        return run(parts, capacities, answer);
    }

    /** Returns the list for a table's unprocessed keys, which stands beside its other parameters. */
    private static ArrayNode unprocessedKeys(ObjectNode answer, String table, Input.Member given) {
        ObjectNode all = answer.withObjectProperty("UnprocessedKeys");
        if (!all.has(table)) {
            all.set(table, given.json().<ObjectNode>deepCopy().without("Keys"));
        }
        return all.withObjectProperty(table).withArrayProperty("Keys");
    }

    private Uni<ObjectNode> write(Call call) {
        Map<String, Input.Member> asked = requestItems(call);
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        boolean wantsMetrics = WriteParameters.wantsMetrics(call.input());
        if (asked.values().stream()
                .map(Input.Member::elements)
                .anyMatch(writes -> writes.isEmpty() || writes.size() > MAX_WRITES)) {
            call.input()
                    .get("RequestItems")
                    .violates(
                            "Map value must satisfy constraint: [Member must have length less than or equal to 25, Member must have length greater than or equal to 1]");
        }
        checkCount(
                call,
                asked.values().stream().mapToInt(writes -> writes.json().size()).sum(),
                MAX_WRITES);
        ObjectNode answer = Replies.object();
        ObjectNode unprocessed = answer.putObject("UnprocessedItems");
        List<Part<?>> parts = new ArrayList<>();
        List<Capacity> capacities = new ArrayList<>();
        Set<Key> keys = new HashSet<>();
        itemsByTable(asked, given -> given.objects().stream().map(BatchOperations::itemOf))
                .forEach((name, written) -> {
                    StoredTable stored = tables.require(call, Call.nameIn(name));
                    Capacity capacity = new Capacity(stored.table(), wanted);
                    capacities.add(capacity);
                    for (int i = 0; i < written.size(); i++) {
                        JsonNode request =
                                Objects.requireNonNull(asked.get(name)).json().get(i);
                        parts.add(write(
                                call,
                                stored,
                                written.get(i),
                                request.hasNonNull("DeleteRequest"),
                                capacity,
                                () -> unprocessed.withArrayProperty(name).add(request)));
                    }
                    written.forEach(item -> checkNew(keys.add(stored.keyOf(item))));
                    written.forEach(item -> call.require(Right.WRITE, stored.table(), item));
                    if (wantsMetrics) {
                        written.stream()
                                .flatMap(item -> ItemOperations.collectionMetrics(stored.table(), item).stream())
                                .distinct()
                                .forEach(metrics -> answer.withObjectProperty("ItemCollectionMetrics")
                                        .withArrayProperty(name)
                                        .add(metrics));
                    }
                });
        return run(parts, capacities, answer);
    }

    private Part<?> write(
            Call call, StoredTable stored, Item item, boolean isDelete, Capacity capacity, Runnable postpone) {
        stored.table().checkKey(isDelete ? item : item.only(stored.table().key().names()));
        if (!isDelete) {
            stored.table().checkItem(item);
        }
        ItemWrite.Shown shown = new ItemWrite.Shown(capacity.isWanted(), false, false);
        ItemWrite write =
                new ItemWrite(stored, item, isDelete, null, null, shown, call.idempotencyKey(), call.mayBeRetry());
        return new Part<>(
                Uni.createFrom().deferred(() -> items.write(write)),
                result -> {
                    capacity.wrote(result);
                    return true;
                },
                postpone);
    }

    /** Returns the item of a put, or the key of a delete. */
    private static Item itemOf(Input request) {
        boolean isPut = request.has("PutRequest");
        if (isPut == request.has("DeleteRequest")) {
            throw Refusal.invalid(
                    "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes");
        }
        Input.Member given = request.get(isPut ? "PutRequest" : "DeleteRequest")
                .object()
                .get(isPut ? "Item" : "Key")
                .required();
        request.check();
        return WireItems.item(given.json());
    }

    private static void checkCount(Call call, int count, int most) {
        call.input().check();
        if (count > most) {
            throw Refusal.invalid("Too many items requested for the " + call.operation() + " call");
        }
        Client client = call.client();
        if (client != null) {
            client.addOperations(count);
        }
    }

    /** Reads all keys or items before any table is looked for. A table may occur twice: by its name and by its ARN. */
    private static Map<String, List<Item>> itemsByTable(
            Map<String, Input.Member> asked, Function<Input.Member, Stream<Item>> reading) {
        Map<String, List<Item>> all = new LinkedHashMap<>();
        asked.forEach((name, given) -> all.put(name, reading.apply(given).toList()));
        Set<Map.Entry<String, Item>> seen = new HashSet<>();
        all.forEach((name, some) -> some.forEach(item -> checkNew(seen.add(Map.entry(Call.nameIn(name), item)))));
        return all;
    }

    private static void checkNew(boolean isNew) {
        if (!isNew) {
            throw Refusal.invalid("Provided list of item keys contains duplicates");
        }
    }

    /** Fails if all parts have failed, or if one would fail again. */
    private static Uni<ObjectNode> run(List<Part<?>> parts, List<Capacity> capacities, ObjectNode answer) {
        return Uni.join()
                .all(parts.stream().map(Part::run).toList())
                .andFailFast()
                .map(results -> {
                    List<Refusal> refusals = results.stream()
                            .flatMap(result -> result.get().stream())
                            .map(Replies::refusalOf)
                            .toList();
                    for (Refusal refusal : refusals) {
                        if (refusals.size() == parts.size() || refusal.kind() == Refusal.Kind.VALIDATION) {
                            throw refusal;
                        }
                    }
                    capacities.forEach(capacity -> capacity.addToList(answer));
                    return answer;
                });
    }
}
