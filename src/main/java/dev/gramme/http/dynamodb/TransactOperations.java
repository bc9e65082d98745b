package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Expressions;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.WriteParameters;
import dev.gramme.model.access.Permission;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemResult;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.runtime.beans.TransactionCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * DynamoDB's TransactWriteItems and TransactGetItems, on which PartiQL's ExecuteTransaction builds too. A request
 * becomes one {@link Transaction}, the same that the REST API runs, so all its tables must be strong.
 *
 * <p>This class only translates. The coordinator locks the items, checks their conditions, commits all writes or none,
 * and remembers the outcome under the transaction's name.
 *
 * <p>The name of a writing transaction comes from the ClientRequestToken, or else from the call's idempotency key. A
 * retry therefore finds the earlier outcome, and a digest of the request reveals a token that is reused with other
 * parameters. If the transaction is refused, the client gets a cancellation reason for each part.
 */
@Singleton
class TransactOperations implements Operations {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_TOKEN_CHARACTERS = 36;
    private static final long REMEMBERED_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final String CHECK = "ConditionCheck";

    /**
     * A write or a check, as the client has asked for it.
     *
     * @param wording translates the cancellation reason if this part fails; PartiQL names some reasons differently
     */
    record Part(StoredTable stored, WriteParameters asked, boolean isCheck, UnaryOperator<Refusal> wording) {}

    /**
     * A part that is ready to run. Its {@code call} supplies the command for the coordinator, and interprets that
     * command's outcome.
     */
    private record Write(StoredTable stored, ItemCall call, boolean isCheck) {}

    private final Tables tables;
    private final ItemStore items;
    private final TransactionCoordinator coordinator;
    private final IdempotencyKeys idempotencyKeys;

    TransactOperations(
            Tables tables, ItemStore items, TransactionCoordinator coordinator, IdempotencyKeys idempotencyKeys) {
        this.tables = tables;
        this.items = items;
        this.coordinator = coordinator;
        this.idempotencyKeys = idempotencyKeys;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("TransactWriteItems", this::write, "TransactGetItems", this::get);
    }

    /** Validates the top level of a request, and returns the elements of the list named {@code parameter}. */
    static List<Input> parts(Call call, String parameter) {
        // These three only collect violations, which check() reports together with those of the list.
        Capacity.Wanted.of(call.input());
        WriteParameters.wantsMetrics(call.input());
        call.input().get("ClientRequestToken").length(1, MAX_TOKEN_CHARACTERS);
        List<Input> parts = call.input()
                .get(parameter)
                .required()
                .length(1, Transaction.MAX_OPERATIONS)
                .objects();
        call.input().check();
        call.countOperations(parts.size());
        return parts;
    }

    /** Returns a part of the request as a call of its own, so that the parsers of single operations can read it. */
    private static Call alone(Call call, String operation, Input part) {
        return new Call(
                operation,
                part,
                call.http(),
                call.client(),
                call.authentication(),
                call.region(),
                call.idempotencyKey(),
                call.attempt(),
                call.tables());
    }

    StoredTable strongTable(Call call, String name) {
        StoredTable stored = tables.require(call, name);
        if (stored.table().isAlwaysWritable()) {
            throw Refusal.invalid("The table " + name
                    + " is always writable, so its items can't be locked: transactions need a strong table");
        }
        return stored;
    }

    private Uni<ObjectNode> write(Call call) {
        return write(
                call,
                parts(call, "TransactItems").stream()
                        .map(part -> part(call, part))
                        .toList(),
                call.input().get("TransactItems").json());
    }

    /**
     * Runs the parts as one writing transaction.
     *
     * @param request the JSON from which the digest is computed; it must be the same in each retry
     */
    Uni<ObjectNode> write(Call call, List<Part> parts, JsonNode request) {
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        boolean wantsMetrics = WriteParameters.wantsMetrics(call.input());
        String token = call.input().get("ClientRequestToken").text();
        Bytes name = Transaction.nameOf(
                "DynamoDB " + (call.client() == null ? "" : call.client().name()),
                token.isEmpty() ? call.idempotencyKey() : Bytes.utf8(token));
        parts.forEach(part -> part.asked.checkNoKeyIsEmpty(part.stored.table()));
        cancelUnless(parts, part -> part.asked.checkAgainst(part.stored.table()));
        List<Write> writes =
                parts.stream().map(part -> write(call, part, name, wanted)).toList();
        checkSize(writes.stream()
                .mapToLong(write -> write.call.write().item().itemBytes())
                .sum());
        List<Transaction.Operation> operations = writes.stream()
                .map(write -> new Transaction.Operation(write.call.command(), /* writes= */ !write.isCheck))
                .toList();
        Bytes digest = digestOf(request);
        return run(name, digest, operations).map(decided -> {
            if (!decided.isCommitted()) {
                throw Refusal.canceled(IntStream.range(0, writes.size())
                        .mapToObj(i -> reason(
                                        call, writes.get(i), decided.outcomes().get(i))
                                .map(parts.get(i).wording))
                        .toList());
            }
            return answer(call, writes, decided, wanted, wantsMetrics);
        });
    }

    /**
     * Runs the check {@code fits} on each part. If it throws, the transaction is cancelled with that part as the
     * reason.
     */
    private static <T> void cancelUnless(List<T> parts, Consumer<T> fits) {
        for (int i = 0; i < parts.size(); i++) {
            try {
                fits.accept(parts.get(i));
            } catch (Refusal misfit) {
                List<Optional<Refusal>> reasons = new ArrayList<>(Collections.nCopies(parts.size(), Optional.empty()));
                reasons.set(i, Optional.of(misfit));
                throw Refusal.canceled(reasons);
            }
        }
    }

    static Bytes digestOf(JsonNode request) {
        return Transaction.hash(canonical(request, new ByteWriter(256)).toBytes());
    }

    private Part part(Call call, Input part) {
        List<String> kinds =
                Stream.of(CHECK, "Put", "Update", "Delete").filter(part::has).toList();
        if (kinds.size() != 1) {
            throw Refusal.invalid("TransactItems can only contain one of Check, Put, Update or Delete");
        }
        String kind = kinds.getFirst();
        boolean isCheck = kind.equals(CHECK);
        Input input = part.get(kind).object();
        if (isCheck || kind.equals("Update")) {
            input.get(isCheck ? Expressions.CONDITION : Expressions.UPDATE).required();
        }
        // A check is parsed and run as a conditional delete that is never stored, so only its condition counts.
        Call alone = alone(call, (isCheck ? "Delete" : kind) + "Item", input);
        String tableName = alone.tableName();
        WriteParameters asked = WriteParameters.of(alone);
        return new Part(strongTable(call, tableName), asked, isCheck, same -> same);
    }

    private static Write write(Call call, Part part, Bytes name, Capacity.Wanted wanted) {
        StoredTable stored = part.stored;
        WriteParameters asked = part.asked;
        boolean isCheck = part.isCheck;
        call.require(isCheck ? Permission.READ : Permission.WRITE, stored.table(), asked.item());
        if (asked.condition() != null) {
            call.require(Permission.READ, stored.table(), asked.item());
        }
        ItemWrite.Shown shown =
                new ItemWrite.Shown(ItemWrite.Returned.NONE, asked.showsOnFailure(), wanted != Capacity.Wanted.NONE);
        ItemWrite write = new ItemWrite(
                stored.table(),
                asked.item(),
                !asked.isPut() && asked.update() == null,
                asked.update(),
                asked.condition(),
                shown);
        return new Write(stored, new ItemCall(stored.keyOf(asked.item()), write, name, false), isCheck);
    }

    /** Writes members in the order of their names, because a client may encode the maps of a retry in another order. */
    private static ByteWriter canonical(JsonNode json, ByteWriter out) {
        out.u8(json.getNodeType().ordinal()).count(json.size()).text(json.asText());
        if (json.isObject()) {
            json.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(member -> canonical(member.getValue(), out.text(member.getKey())));
        } else {
            json.forEach(element -> canonical(element, out));
        }
        return out;
    }

    /**
     * Returns why a part has cancelled the transaction; empty if it is not at fault. A client that may not read the
     * item gets no details.
     */
    private static Optional<Refusal> reason(Call call, Write write, PutOutcome outcome) {
        try {
            write.call.resultOf(outcome);
            return Optional.empty();
        } catch (Refusal refusal) {
            return Optional.of(
                    call.mayRead(write.stored.table(), write.call.write().item())
                            ? refusal
                            : ItemStore.withoutReason());
        }
    }

    private ObjectNode answer(
            Call call, List<Write> writes, Transaction.Decided decided, Capacity.Wanted wanted, boolean wantsMetrics) {
        ObjectNode answer = Replies.object();
        Map<String, Capacity> capacities = new LinkedHashMap<>();
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            Table table = write.stored.table();
            Item item = write.call.write().item();
            ItemResult result = write.call.resultOf(decided.outcomes().get(i));
            items.noteEntries(write.stored, write.call.key(), result);
            Capacity capacity = capacities.computeIfAbsent(table.name(), first -> new Capacity(table, wanted));
            // A retry of a committed transaction is charged as reads. A check is charged for the table only, which is
            // the first of the units. A client that may not read is shown what follows from its request alone.
            if (decided.isRepeated()) {
                capacity.readInsteadOf(call.mayRead(table, item) ? result : ItemResult.ofRequest(write.call.write()));
                continue;
            }
            if (write.isCheck) {
                capacity.wrote(new ItemResult(
                        Bytes.EMPTY, result.units().stream().limit(1).toList(), Item.EMPTY));
                continue;
            }
            capacity.wrote(call.mayRead(table, item) ? result : ItemResult.ofRequest(write.call.write()));
            if (wantsMetrics) {
                ItemOperations.collectionMetrics(table, item)
                        .ifPresent(metrics -> answer.withObjectProperty("ItemCollectionMetrics")
                                .withArrayProperty(table.name())
                                .add(metrics));
            }
        }
        capacities
                .values()
                .forEach(capacity ->
                        capacity.addToList(answer, decided.isRepeated() ? "ReadCapacityUnits" : "WriteCapacityUnits"));
        return answer;
    }

    private Uni<ObjectNode> get(Call call) {
        return get(
                call,
                parts(call, "TransactItems").stream()
                        .map(part -> read(call, part.get("Get").required().object()))
                        .toList());
    }

    Uni<ObjectNode> get(Call call, List<ItemRead> reads) {
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        reads.forEach(read -> read.stored().table().key().checkValues(WriteParameters.onlyEmpty(read.key())));
        cancelUnless(reads, ItemRead::checkAgainstTable);
        reads.forEach(read -> call.require(Permission.READ, read.stored().table(), read.key()));
        List<Transaction.Operation> operations = reads.stream()
                .map(read -> Transaction.Operation.get(read.stored().keyOf(read.key())))
                .toList();
        // A reading transaction gets a new name and no digest, so a retry simply reads again.
        return run(Transaction.hash(idempotencyKeys.of(null)), Bytes.EMPTY, operations)
                .map(decided -> answerReads(call, reads, decided, wanted));
    }

    private static ObjectNode answerReads(
            Call call, List<ItemRead> reads, Transaction.Decided decided, Capacity.Wanted wanted) {
        ObjectNode answer = Replies.object();
        Map<String, Capacity> capacities = new LinkedHashMap<>();
        // A transaction has one type of command for all its operations, so even a read is a PutCommand. Its outcome is
        // Written, which carries the value that was found.
        List<Bytes> found = decided.outcomes().stream()
                .map(each -> Objects.requireNonNull(((PutOutcome.Written) each).asRead())
                        .latestValue())
                .toList();
        call.memoryForReads().require(StoredTable.bytesToDecode(found.stream()));
        long bytes = 0;
        for (int i = 0; i < reads.size(); i++) {
            ItemRead read = reads.get(i);
            Table table = read.stored().table();
            Item item = table.itemIn(found.get(i));
            int itemBytes = item == null ? 0 : item.itemBytes();
            bytes += itemBytes;
            checkSize(bytes);
            capacities
                    .computeIfAbsent(table.name(), first -> new Capacity(table, wanted))
                    .read(/* index= */ null, itemBytes, /* isConsistent= */ true);
            ObjectNode response = answer.withArrayProperty("Responses").addObject();
            if (item != null) {
                read.shown(item).ifPresent(shown -> response.set("Item", call.shown(shown)));
            }
        }
        capacities.values().forEach(capacity -> capacity.addToList(answer, "ReadCapacityUnits"));
        return answer;
    }

    private ItemRead read(Call call, Input get) {
        Input.Member given = get.get("Key").required();
        String tableName = alone(call, "GetItem", get).tableName();
        Item key = WireItems.item(given.json());
        Projection projection = ItemOperations.projection(get);
        return new ItemRead(strongTable(call, tableName), key, projection, List.of());
    }

    private static void checkSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw Refusal.invalid("Transaction payload size cannot exceed 4 MB");
        }
    }

    private Uni<Transaction.Decided> run(Bytes name, Bytes digest, List<Transaction.Operation> operations) {
        if (operations.stream().map(Transaction.Operation::key).distinct().count() < operations.size()) {
            throw Refusal.invalid("Transaction request cannot include multiple operations on one item");
        }
        return coordinator
                .run(new Transaction(
                        name, digest, operations, RequestOptions.DEFAULT_TIMEOUT_MILLIS, REMEMBERED_MILLIS))
                .map(outcome -> switch (outcome) {
                    case Transaction.Decided decided -> decided;
                    case Transaction.TooLarge large ->
                        throw Refusal.invalid("Transaction payload size cannot exceed 4 MB: " + large.detail());
                    case Transaction.Failed failed
                    when failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED ->
                        throw new Refusal(
                                Refusal.Kind.TOKEN_REUSED,
                                "The ClientRequestToken was already used for a request with other parameters");
                    case Transaction.Failed failed ->
                        throw failed.mayHaveActed()
                                ? ItemCall.unknown(failed.detail())
                                : Refusal.of(failed.failure(), failed.detail());
                });
    }
}
