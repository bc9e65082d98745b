package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.Client;
import dev.gramme.model.access.Right;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.WireItems;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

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
        Input.Member given = call.input().get("RequestItems");
        if (given.entries().isEmpty()) {
            throw Refusal.invalid("The requestItems parameter is required for " + call.operation());
        }
        if (!given.entries().keySet().stream()
                .allMatch(name -> Call.nameIn(name).matches("[a-zA-Z0-9_.-]{3,255}"))) {
            given.violates(
                    "Map keys must satisfy constraint: [Member must have length less than or equal to 255, Member must have length greater than or equal to 3, Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+]");
        }
        return given.entries();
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
        ObjectNode answer = Replies.object();
        answer.putObject("UnprocessedKeys");
        List<Part<?>> parts = new ArrayList<>();
        List<Capacity> capacities = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        asked.forEach((name, given) -> {
            UnaryOperator<Item> projection = ItemOperations.projection(given.object());
            boolean isConsistent = given.object().get("ConsistentRead").flag(false);
            List<Item> keys = given.object().get("Keys").elements().stream()
                    .map(key -> WireItems.item(key.json()))
                    .toList();
            StoredTable stored = tables.require(call, Call.nameIn(name));
            keys.forEach(stored.table()::checkKey);
            checkKeys(call, Right.READ, stored, keys);
            Capacity capacity = new Capacity(stored.table(), wanted);
            capacities.add(capacity);
            ArrayNode found = answer.withObjectProperty("Responses").putArray(name);
            Predicate<Optional<Item>> record = item -> {
                int size = item.map(Item::itemBytes).orElse(0);
                boolean fits = bytes.addAndGet(size) <= MAX_ANSWER_BYTES;
                if (fits) {
                    capacity.read(null, size, isConsistent);
                    item.map(projection).map(WireItems::json).ifPresent(found::add);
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
        asked.forEach((name, given) -> {
            List<Item> written =
                    given.objects().stream().map(BatchOperations::itemOf).toList();
            StoredTable stored = tables.require(call, Call.nameIn(name));
            Capacity capacity = new Capacity(stored.table(), wanted);
            capacities.add(capacity);
            for (int i = 0; i < written.size(); i++) {
                JsonNode request = given.json().get(i);
                parts.add(write(
                        call,
                        stored,
                        written.get(i),
                        request.hasNonNull("DeleteRequest"),
                        capacity,
                        () -> unprocessed.withArrayProperty(name).add(request)));
            }
            checkKeys(call, Right.WRITE, stored, written);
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
        if (isDelete) {
            stored.table().checkKey(item);
        } else {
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

    private static void checkKeys(Call call, Right right, StoredTable stored, List<Item> all) {
        if (all.stream().map(stored.table()::nameOf).distinct().count() < all.size()) {
            throw Refusal.invalid("Provided list of item keys contains duplicates");
        }
        all.forEach(item -> call.require(right, stored.table(), item));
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
