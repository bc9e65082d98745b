package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Explanations;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.WriteParameters;
import dev.gramme.model.access.Permission;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.item.ItemResult;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.query.StoredTable;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * DynamoDB's BatchGetItem and BatchWriteItem. A batch is not atomic: each item is read or written by itself, through
 * {@link ItemStore}.
 *
 * <p>Both operations first validate the whole request and turn each item into a {@link Part}. An {@link Execution} then
 * runs the parts in rounds. Items that fail, or for which there is no memory, are returned as unprocessed, and the
 * client sends them again.
 */
@Singleton
class BatchOperations implements Operations {
    private static final int MAX_KEYS = 100;
    private static final int MAX_WRITES = 25;
    private static final int MAX_ANSWER_BYTES = 16 << 20;
    private static final int MAX_READS_AT_ONCE = 32;

    /** After this time, a batch in which something has failed begins nothing more. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * One item of a batch.
     *
     * @param bytes the size of the item that it writes; 0 for a read
     * @param task reads or writes the item
     * @param record enters the task's result in the answer, and returns whether there was room for it
     * @param postpone puts the item among the unprocessed ones of its table
     */
    private record Part<T>(String table, int bytes, Uni<T> task, Predicate<T> record, Consumer<String> postpone) {
        /**
         * Never fails. Returns the action that enters the result, so that results are entered in the request's order.
         */
        Uni<Runnable> run(Execution execution) {
            return task.onItemOrFailure().transform((result, failure) -> () -> {
                if (failure == null && record.test(result)) {
                    execution.isAnyDone = true;
                    return;
                }
                postpone.accept(table);
                // Null means that the part has succeeded, but the answer has no room for its result.
                Refusal refusal = failure == null ? null : Replies.refusalOf(failure);
                execution.isFull |= refusal == null || refusal.kind() == Refusal.Kind.THROTTLING;
                if (refusal != null) {
                    execution.refusals.add(new Refused(Call.nameIn(table), refusal));
                }
            });
        }
    }

    private record Refused(String table, Refusal refusal) {}

    /**
     * Carries out the parts of a batch in rounds. The parts of a round run concurrently, and their results are entered
     * one by one when all have ended, so neither this state nor the answer needs a lock.
     */
    private static final class Execution {
        private final Deque<Part<?>> left;
        private final IntSupplier atOnce;
        private final long beganNanos = System.nanoTime();
        private final List<Refused> refusals = new ArrayList<>();
        private boolean isAnyDone;

        /** Whether the answer has no more room or the node is overloaded, so that no further round begins. */
        private boolean isFull;

        Execution(List<Part<?>> parts, IntSupplier atOnce) {
            this.left = new ArrayDeque<>(parts);
            this.atOnce = atOnce;
        }

        /**
         * Runs rounds until no part is left, the batch {@link #isFull}, or something has failed and the timeout is
         * used up.
         */
        Uni<?> run() {
            return Uni.createFrom()
                    .deferred(this::round)
                    .repeat()
                    .whilst(results -> !left.isEmpty()
                            && !isFull
                            && (refusals.isEmpty() || System.nanoTime() - beganNanos < TIMEOUT_NANOS))
                    .collect()
                    .last();
        }

        /**
         * Makes the remaining parts unprocessed. The whole batch fails if there was a refusal and no part has
         * succeeded, or if a part is invalid, which no retry would cure.
         */
        void finish(Call call, OperationOutcomes outcomes) {
            left.forEach(part -> part.postpone.accept(part.table));
            Refusal ofBatch = null;
            for (Refused part : refusals) {
                if (ofBatch == null && (!isAnyDone || part.refusal.kind() == Refusal.Kind.VALIDATION)) {
                    ofBatch = part.refusal;
                    OperationOutcomes.failsIn(call.http(), List.of(part.table));
                } else {
                    outcomes.failed(call.http(), part.table, Explanations.of(part.refusal, call.operation()));
                }
            }
            if (ofBatch != null) {
                throw ofBatch;
            }
        }

        /**
         * Runs the next parts concurrently: at least one, and at most {@link #atOnce}. To bound memory, the items that
         * they write may together be no larger than the largest single item.
         */
        private Uni<List<Runnable>> round() {
            List<Uni<Runnable>> round = new ArrayList<>();
            long bytes = 0;
            do {
                bytes += left.getFirst().bytes;
                round.add(left.removeFirst().run(this));
            } while (!left.isEmpty()
                    && round.size() < atOnce.getAsInt()
                    && bytes + left.getFirst().bytes <= Item.MAX_BYTES);
            return Uni.join().all(round).andFailFast().invoke(results -> results.forEach(Runnable::run));
        }
    }

    /** @param json null if there is no item */
    private record Found(int bytes, @Nullable JsonNode json) {}

    private final Tables tables;
    private final ItemStore items;
    private final OperationOutcomes outcomes;

    BatchOperations(Tables tables, ItemStore items, OperationOutcomes outcomes) {
        this.tables = tables;
        this.items = items;
        this.outcomes = outcomes;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("BatchGetItem", this::get, "BatchWriteItem", this::write);
    }

    /**
     * Returns the parameter RequestItems by table name or ARN. The two operations differ here only to word their errors
     * as AWS does. Violated constraints are collected in the input, and thrown by {@link #checkCount}.
     */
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
        Map<String, List<Item>> keysByTable = keysByTable(asked);
        ObjectNode answer = Replies.object();
        answer.putObject("UnprocessedKeys");
        List<Part<?>> parts = new ArrayList<>();
        List<Capacity> capacities = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        // The sizes are unknown in advance, so the window allows few reads at first, and more if the items are small.
        ReadWindow window = new ReadWindow();
        Reservation inFlight = call.memoryForReads().part(ReadWindow.MAX_BYTES);
        keysByTable.forEach((name, keys) -> {
            Input.Member given = Objects.requireNonNull(asked.get(name));
            Projection projection = Objects.requireNonNull(projections.get(name));
            boolean isConsistent = given.object().get("ConsistentRead").flag(false);
            StoredTable stored = tables.require(call, Call.nameIn(name));
            keys.forEach(stored.table()::checkKey);
            projection.paths().forEach(path -> path.checkAgainst(stored.table()));
            keys.forEach(key -> call.require(Permission.READ, stored.table(), key));
            Capacity capacity = new Capacity(stored.table(), wanted);
            capacities.add(capacity);
            ArrayNode found = answer.withObjectProperty("Responses").putArray(name);
            Predicate<Found> record = item -> {
                boolean fits = bytes.addAndGet(item.bytes) <= MAX_ANSWER_BYTES;
                if (fits) {
                    capacity.read(/* index= */ null, item.bytes, isConsistent);
                    Optional.ofNullable(item.json).ifPresent(found::add);
                }
                return fits;
            };
            keys.forEach(key -> parts.add(new Part<>(
                    name,
                    0,
                    BodyMemory.during(
                                    inFlight,
                                    memory -> items.read(call, stored, stored.keyOf(key), isConsistent, memory))
                            .onItemOrFailure()
                            .invoke((json, failure) -> window.ended(json == null ? 0 : json.size()))
                            .map(json -> found(call, stored, json, projection)),
                    record,
                    table -> unprocessedKeys(answer, table, given).add(WireItems.json(key)))));
        });
        return run(call, new Execution(parts, () -> window.size(MAX_READS_AT_ONCE)), capacities, answer);
    }

    private static Found found(Call call, StoredTable stored, Bytes json, Projection projection) {
        Reservation decoded = call.memoryForReads().part();
        try {
            BodyMemory.require(decoded, StoredTable.bytesToDecode(Stream.of(json)));
            Item item = stored.table().itemIn(json);
            return item == null ? new Found(0, null) : new Found(item.itemBytes(), call.shown(projection.of(item)));
        } finally {
            decoded.release();
        }
    }

    /** Returns the list for a table's unprocessed keys, which is stored with its other parameters. */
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
        writtenByTable(asked).forEach((name, written) -> {
            StoredTable stored = tables.require(call, Call.nameIn(name));
            Capacity capacity = new Capacity(stored.table(), wanted);
            capacities.add(capacity);
            List<Item> ofTable = new ArrayList<>();
            for (int i = 0; i < written.size(); i++) {
                JsonNode request =
                        Objects.requireNonNull(asked.get(name)).json().get(i);
                boolean isDelete = request.hasNonNull("DeleteRequest");
                Item item = written.get(i).get();
                Item key = item.only(stored.table().key().names());
                stored.table().checkKey(isDelete ? item : key);
                if (!isDelete) {
                    stored.table().checkItem(item);
                }
                ofTable.add(key);
                parts.add(new Part<>(
                        name,
                        item.itemBytes(),
                        write(call, stored, written.get(i), isDelete, capacity.isWanted()),
                        result -> {
                            capacity.wrote(result);
                            return true;
                        },
                        table -> unprocessed.withArrayProperty(table).add(request)));
            }
            ofTable.forEach(key -> checkNew(keys.add(stored.keyOf(key))));
            ofTable.forEach(key -> call.require(Permission.WRITE, stored.table(), key));
            if (wantsMetrics) {
                ofTable.stream()
                        .flatMap(key -> ItemOperations.collectionMetrics(stored.table(), key).stream())
                        .distinct()
                        .forEach(metrics -> answer.withObjectProperty("ItemCollectionMetrics")
                                .withArrayProperty(name)
                                .add(metrics));
            }
        });
        return run(call, new Execution(parts, () -> MAX_WRITES), capacities, answer);
    }

    private Uni<ItemResult> write(
            Call call, StoredTable stored, Supplier<Item> item, boolean isDelete, boolean wantsCapacity) {
        ItemWrite.Shown shown = new ItemWrite.Shown(ItemWrite.Returned.NONE, /* onFailure= */ false, wantsCapacity);
        return Uni.createFrom()
                .deferred(() -> items.write(
                        stored, new ItemWrite(stored.table(), item.get(), isDelete, null, null, shown), call));
    }

    /**
     * Validates all items before any table is looked up. To save memory, only the first items of a large batch stay
     * decoded; the suppliers of the others decode them again.
     */
    private static Map<String, List<Supplier<Item>>> writtenByTable(Map<String, Input.Member> asked) {
        Map<String, List<Supplier<Item>>> all = new LinkedHashMap<>();
        Set<Map.Entry<String, Item>> seen = new HashSet<>();
        long bytes = 0;
        for (Map.Entry<String, Input.Member> table : asked.entrySet()) {
            for (Input request : table.getValue().objects()) {
                Item item = itemOf(request);
                bytes += item.itemBytes();
                boolean isKept = bytes <= Item.MAX_BYTES;
                // This finds only identical items. Equal keys are found later, when the table's key schema is known.
                checkNew(!isKept || seen.add(Map.entry(Call.nameIn(table.getKey()), item)));
                all.computeIfAbsent(table.getKey(), first -> new ArrayList<>())
                        .add(isKept ? () -> item : () -> itemOf(request));
            }
        }
        return all;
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
        call.countOperations(count);
    }

    /** Reads all keys before any table is looked for. A table may occur twice: by its name and by its ARN. */
    private static Map<String, List<Item>> keysByTable(Map<String, Input.Member> asked) {
        Map<String, List<Item>> all = new LinkedHashMap<>();
        asked.forEach((name, given) -> all.put(
                name,
                given.object().get("Keys").elements().stream()
                        .map(key -> WireItems.item(key.json()))
                        .toList()));
        Set<Map.Entry<String, Item>> seen = new HashSet<>();
        all.forEach((name, some) -> some.forEach(item -> checkNew(seen.add(Map.entry(Call.nameIn(name), item)))));
        return all;
    }

    private static void checkNew(boolean isNew) {
        if (!isNew) {
            throw Refusal.invalid("Provided list of item keys contains duplicates");
        }
    }

    private Uni<ObjectNode> run(Call call, Execution execution, List<Capacity> capacities, ObjectNode answer) {
        int parts = execution.left.size();
        return execution.run().map(done -> {
            // The request itself counts as one more.
            outcomes.ended(parts - 1, System.nanoTime() - execution.beganNanos);
            execution.finish(call, outcomes);
            capacities.forEach(capacity -> capacity.addToList(answer));
            return answer;
        });
    }
}
