package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Explanations;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.WriteParameters;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Refusal;
import dev.gramme.protocol.query.StoredTable;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * DynamoDB's BatchExecuteStatement: several PartiQL statements, each about one item, which {@link ItemOperations}
 * carries out independently.
 *
 * <p>A statement that fails has its error at its position in the answer, with two exceptions. A missing permission
 * refuses the whole batch before anything is written. A write with an unknown outcome fails the whole batch too, so
 * that the SDK retries the same call: only such a retry is certain not to write twice.
 */
@Singleton
class StatementBatches implements Operations {
    private static final int MAX_STATEMENTS = 25;
    private static final int AT_ONCE = 5;

    private final Tables tables;
    private final ItemOperations items;
    private final OperationOutcomes outcomes;

    StatementBatches(Tables tables, ItemOperations items, OperationOutcomes outcomes) {
        this.tables = tables;
        this.items = items;
        this.outcomes = outcomes;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("BatchExecuteStatement", this::execute);
    }

    private Uni<ObjectNode> execute(Call call) {
        Capacity.Wanted wanted = Capacity.Wanted.of(call.input());
        List<Input> parts = call.input()
                .get("Statements")
                .required()
                .length(1, MAX_STATEMENTS)
                .objects();
        parts.forEach(StatementParameters::declare);
        call.input().check();
        call.countOperations(parts.size());
        outcomes.ended(parts.size() - 1, 0); // The request itself counts as one more.
        List<StatementParameters> parsed = new ArrayList<>();
        List<Key> written = new ArrayList<>();
        List<Uni<ObjectNode>> responses = new ArrayList<>();
        for (Input part : parts) {
            String table = "";
            try {
                StatementParameters asked = StatementParameters.of(part);
                parsed.add(asked);
                table = asked.tableName();
                responses.add(prepare(call, asked, wanted, written)
                        .onFailure()
                        .recoverWithItem(failure -> error(
                                call,
                                asked.tableName(),
                                asked.worded(Replies.refusalOf(failure)),
                                asked.isRead() || !call.mayBeRetry()))
                        .map(response -> response.put("TableName", asked.tableName())));
            } catch (Refusal refusal) {
                responses.add(Uni.createFrom().item(error(call, table, refusal, false)));
            }
        }
        if (!StatementParameters.areReads(parsed) && Set.copyOf(written).size() < written.size()) {
            throw Refusal.invalid("Provided list of item keys contains duplicates");
        }
        // A miss that is not confirmed refuses the whole batch, whose retry would repeat the other statements.
        return tables.afterConfirmingMisses(
                        call,
                        Uni.join().all(responses).usingConcurrencyOf(AT_ONCE).andFailFast())
                .map(StatementBatches::answer);
    }

    /**
     * Validates a statement now, and returns the work that carries it out once it is subscribed to.
     *
     * @param written collects the keys that the batch writes, so that duplicates can be refused
     */
    private Uni<ObjectNode> prepare(Call call, StatementParameters asked, Capacity.Wanted wanted, List<Key> written) {
        StoredTable stored = tables.require(call, asked.tableName());
        if (asked.isRead()) {
            return items.get(call, asked.asRead(stored, call.operation()), asked.isConsistent(), wanted);
        }
        WriteParameters write = asked.asWrite(stored.table(), wanted);
        Uni<ObjectNode> answer = items.write(call, stored, write);
        written.add(stored.keyOf(write.item()));
        return answer.map(response ->
                response.has("Attributes") ? response.set("Item", response.remove("Attributes")) : response);
    }

    /**
     * Returns the error entry for one statement, or throws if the refusal must fail the whole batch.
     *
     * @param isCertain whether a throttled statement is known to have had no effect. That is not so for a write in a
     *     retried call, which an earlier attempt may have carried out
     */
    private ObjectNode error(Call call, String table, Refusal refusal, boolean isCertain) {
        boolean isOfStatement = switch (refusal.kind()) {
            case VALIDATION, NOT_FOUND, CONDITION_FAILED, DUPLICATE_ITEM -> true;
            case THROTTLING -> isCertain;
            default -> false;
        };
        if (!isOfStatement) {
            throw Replies.isAboutAccess(refusal) || refusal.kind().status >= 500
                    ? refusal
                    : ItemCall.unknown(String.valueOf(refusal.getMessage()));
        }
        outcomes.failed(call.http(), table, Explanations.of(refusal, call.operation()));
        return Replies.object()
                .set(
                        "Error",
                        Replies.describe(refusal, "Message", Replies.object().put("Code", refusal.code())));
    }

    private static ObjectNode answer(List<ObjectNode> responses) {
        Map<String, ObjectNode> capacities = new LinkedHashMap<>();
        for (ObjectNode response : responses) {
            if (response.remove("ConsumedCapacity") instanceof ObjectNode used) {
                capacities.merge(used.path("TableName").asText(), used, Capacity::sum);
            }
        }
        ObjectNode answer = Replies.object();
        answer.putArray("Responses").addAll(responses);
        capacities
                .values()
                .forEach(used -> answer.withArrayProperty("ConsumedCapacity").add(used));
        return answer;
    }
}
