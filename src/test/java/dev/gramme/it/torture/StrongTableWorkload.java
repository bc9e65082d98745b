package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.clients.Workload;
import dev.gramme.sim.history.Linearization;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.history.StrongOperation.Condition;
import dev.gramme.sim.history.StrongOperation.Kind;
import dev.gramme.sim.history.StrongOperation.Result;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that add to a few items of a strong table, and put and delete them with conditions. One order must explain
 * it. Each write adds 1 with its name, so an item's amount shows an update that was applied twice.
 */
final class StrongTableWorkload implements Workload {
    private static final int ITEMS = 3;

    private final Clients clients;
    private final TableRequests requests;
    private final AtomicInteger names = new AtomicInteger();
    private final Map<String, Queue<StrongOperation>> history = new ConcurrentHashMap<>();

    StrongTableWorkload(Clients clients) {
        this.clients = clients;
        this.requests = new TableRequests(clients, "locks", false);
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(700);
    }

    @Override
    public void prepare() {
        requests.createTable();
    }

    @Override
    public void step(Random random) {
        String id = "k" + random.nextInt(ITEMS);
        String name = "w" + names.incrementAndGet();
        int dice = random.nextInt(10);
        if (dice < 4) {
            JsonObject add = TableRequests.add(id, name, 1).put("ReturnValues", dice < 2 ? "ALL_NEW" : "NONE");
            send(begin(id, name, Kind.PATCH, Condition.NONE), "UpdateItem", add);
        } else if (dice == 4) {
            send(begin(id, name, Kind.DELETE, Condition.NONE), "DeleteItem", TableRequests.withKey(id));
        } else if (dice == 5) {
            writeIfItIs(Set.of(), id, name, false);
        } else {
            Answer read =
                    send(begin(id, "before " + name, Kind.READ, Condition.NONE), "GetItem", TableRequests.read(id));
            writeIfItIs(read.status() == 200 ? TableRequests.namesIn(read) : Set.of(), id, name, dice == 6);
        }
    }

    private void writeIfItIs(Set<String> expected, String id, String name, boolean deletes) {
        JsonObject item = JsonObject.of(
                "id",
                JsonObject.of("S", id),
                "tags",
                TableRequests.set(Set.of(name)),
                "amount",
                TableRequests.number(1));
        JsonObject write = deletes ? TableRequests.withKey(id) : JsonObject.of("Item", item);
        if (expected.isEmpty()) {
            write.put("ConditionExpression", "attribute_not_exists(id)");
        } else {
            write.put("ConditionExpression", "tags = :read")
                    .put("ExpressionAttributeValues", JsonObject.of(":read", TableRequests.set(expected)));
        }
        StrongOperation operation = begin(id, name, deletes ? Kind.DELETE : Kind.PUT, Condition.is(expected));
        send(operation, deletes ? "DeleteItem" : "PutItem", write);
    }

    /** Sends a request until it is decided or the client gives up, records it, and returns the last answer. */
    private Answer send(StrongOperation operation, String target, JsonObject request) {
        List<Answer> answers = requests.send(target, request);
        boolean showsItem = operation.kind() == Kind.READ || "ALL_NEW".equals(request.getString("ReturnValues"));
        answers.forEach(answer -> record(operation, answer, showsItem));
        return answers.getLast();
    }

    private static void record(StrongOperation operation, Answer answer, boolean showsItem) {
        boolean isDone = answer.status() == 200;
        Set<String> shown = isDone && showsItem ? TableRequests.namesIn(answer) : null;
        operation.sent();
        operation.answered(
                isDone ? Result.DONE : TableRequests.isRefused(answer) ? Result.REFUSED : Result.UNKNOWN,
                shown,
                answer.endedNanos());
        if (shown != null) {
            assertThat(TableRequests.amountIn(answer))
                    .as("the amount of %s", answer)
                    .isEqualTo(shown.size());
        }
    }

    @Override
    public void finish() {
        for (String id : history.keySet()) {
            StrongOperation read = begin(id, "last", Kind.READ, Condition.NONE);
            record(read, requests.insist("GetItem", TableRequests.read(id), answer -> answer.status() == 200), true);
        }
    }

    private StrongOperation begin(String id, String name, Kind kind, Condition condition) {
        StrongOperation operation = new StrongOperation(name, kind, condition, clients.nowNanos());
        history.computeIfAbsent(id, key -> new ConcurrentLinkedQueue<>()).add(operation);
        return operation;
    }

    @Override
    public List<String> violations() {
        return history.entrySet().stream()
                .flatMap(item -> Linearization.violation(List.copyOf(item.getValue())).stream()
                        .map(violation -> "the item " + item.getKey() + " of a strong table: " + violation))
                .toList();
    }
}
