package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends the requests of a {@link Call}, with failover by {@link Retries}. It decides whether an {@link Operation}
 * travels alone or in a batch, and limits how many asynchronous calls are in flight. Thread-safe.
 *
 * <p>Unless a method says otherwise, its {@link Answer} is a success, siblings or a missing key. Anything else fails
 * with a {@link GrammeException}.
 */
final class Requests {
    private static final int MAX_LANES = 1_024;

    /** Each may need a connection. Blocking calls are not counted, because their threads limit them. */
    private static final int MAX_ASYNC_IN_FLIGHT = 256;

    /** The cluster remembers a transaction for a day. */
    private static final long MAX_TRANSACTION_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Nodes nodes;
    private final long timeoutNanos;
    private final String quorum;
    private final Map<Lane, SharedBatches> lanes = new ConcurrentHashMap<>();
    private final Slots asyncSlots = new Slots(MAX_ASYNC_IN_FLIGHT);

    /**
     * Only calls of one lane share a batch. So a get never waits for an fsync, a local bucket never waits for a strong
     * one across sites, and no call is sent with another user's token.
     */
    private record Lane(boolean isWrite, String bucket, Map<String, String> headers) {}

    Requests(Nodes nodes, Duration timeout, String quorum) {
        this.nodes = nodes;
        this.timeoutNanos = timeout.toNanos();
        this.quorum = quorum.isEmpty() ? "" : "&quorum=" + quorum;
    }

    /** Returns what to append to the query of a request for values. */
    String quorum() {
        return quorum;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    CompletableFuture<Answer> read(Call call, String path) {
        return send(call, Request.get(path), () -> attempts(false), false);
    }

    /** Sends a GET that one node may hold for some seconds. If that fails, it reads {@code fallback} with failover. */
    CompletableFuture<Answer> poll(Call call, String path, int waitSeconds, String fallback) {
        long patienceNanos = attempts(false).patienceNanos(System.nanoTime()) + TimeUnit.SECONDS.toNanos(waitSeconds);
        return probe(call, nodes.nextOrder().get(0), path, patienceNanos)
                .thenCompose(answer -> answer.status() == 200 ? completedFuture(answer) : read(call, fallback));
    }

    /** Asks one node once. The answer may have any status. */
    CompletableFuture<Answer> probe(Call call, String node, String path, long patienceNanos) {
        if (call.isAborted()) {
            return completedFuture(Answer.none(node, false, call.abortReason()));
        }
        try {
            CompletableFuture<Answer> sent =
                    nodes.send(node, Request.get(path), call.headers(), patienceNanos, answer -> answer);
            return call.await(sent, () -> {
                sent.cancel(true);
                return Answer.none(node, false, call.abortReason());
            });
        } catch (RuntimeException noToken) {
            return completedFuture(Answer.of(node, false, noToken));
        }
    }

    /** See {@link Attempts#outcome} for the last parameter. */
    CompletableFuture<Answer> write(Call call, Request request, boolean remembersRefusals) {
        return send(call, request, () -> attempts(true), remembersRefusals);
    }

    CompletableFuture<Answer> commit(Call call, ArrayNode operations) {
        Supplier<Attempts> attempts = () -> new Attempts(true, timeoutNanos, MAX_TRANSACTION_NANOS, System.nanoTime());
        String path = "/v1/transactions" + timeout(attempts.get().patienceNanos(System.nanoTime()));
        return send(call, Request.write("POST", path).withJson(operations), attempts, true);
    }

    private Attempts attempts(boolean isWrite) {
        return new Attempts(isWrite, timeoutNanos, System.nanoTime());
    }

    /** The node gives up first. It then says what it has done, and answers the operations that were quick. */
    private static String timeout(long patienceNanos) {
        return "?timeout=" + Math.max(1, Math.min(60_000, TimeUnit.NANOSECONDS.toMillis(patienceNanos) * 2 / 3));
    }

    private CompletableFuture<Answer> send(
            Call call, Request request, Supplier<Attempts> attempts, boolean remembersRefusals) {
        Retries.Sender sender =
                (open, node, headers, patience) -> nodes.send(node.get(), request, headers, patience, List::of);
        return retry(call, 1, attempts, sender)
                .thenApply(parts -> parts.get(0).result(request.path(), remembersRefusals));
    }

    /**
     * Runs one operation. Its first attempt may share a batch; later ones go alone, so that they hold up no others.
     *
     * @param isStrong is asked only if the outcome depends on it
     */
    CompletableFuture<Answer> run(Call call, Operation operation, Supplier<CompletableFuture<Boolean>> isStrong) {
        Retries.Sender sender = (open, node, headers, patience) -> open.get(0).wasSent() || operation.returnsValue()
                ? ask(node.get(), List.of(operation), headers, patience)
                : batchesOf(operation, headers)
                        .send(operation, batch -> ask(node.get(), batch, headers, patience))
                        .thenApply(List::of);
        return retry(call, 1, () -> attempts(operation.isWrite()), sender).thenCompose(parts -> {
            Retries.Part only = parts.get(0);
            return only.outcome(true) == only.outcome(false)
                    ? completedFuture(only.result(operation.path(), false))
                    : isStrong.get()
                            .exceptionally(unknown -> false)
                            .thenApply(strong -> only.result(operation.path(), strong));
        });
    }

    private SharedBatches batchesOf(Operation operation, Map<String, String> headers) {
        if (lanes.size() >= MAX_LANES) {
            lanes.clear();
        }
        String bucket = operation.fields().path("bucket").asText();
        return lanes.computeIfAbsent(new Lane(operation.isWrite(), bucket, headers), first -> new SharedBatches());
    }

    /** Runs operations in batches of their own, and stops after the first batch in which one does not succeed. */
    CompletableFuture<List<Answer>> runAll(Call call, List<Operation> operations) {
        return runRest(call, operations, new ArrayList<>());
    }

    private CompletableFuture<List<Answer>> runRest(Call call, List<Operation> operations, List<Answer> answers) {
        List<Operation> batch = firstBatch(operations.subList(answers.size(), operations.size()));
        if (batch.isEmpty()) {
            return completedFuture(answers);
        }
        boolean isWrite = batch.get(0).isWrite();
        Retries.Sender sender = (open, node, headers, patience) -> ask(
                node.get(), open.stream().map(part -> batch.get(part.index())).toList(), headers, patience);
        return retry(call, batch.size(), () -> attempts(isWrite), sender).thenCompose(parts -> {
            try {
                parts.forEach(
                        part -> answers.add(part.result(batch.get(part.index()).path(), false)));
            } catch (RequestFailedException e) {
                boolean isPartlyDone = !answers.isEmpty()
                        || parts.stream().anyMatch(part -> part.outcome(false) != Attempts.Outcome.FAILED);
                throw isWrite && isPartlyDone
                        ? new OutcomeUnknownException(
                                "only some values were written: " + e.getMessage(), e.type(), e.getCause())
                        : e;
            }
            return runRest(call, operations, answers);
        });
    }

    private static List<Operation> firstBatch(List<Operation> operations) {
        List<Operation> batch = new ArrayList<>();
        int bytes = 0;
        for (Operation next : operations) {
            bytes += next.size();
            if (batch.size() == SharedBatches.MAX_OPERATIONS || (bytes > SharedBatches.MAX_BYTES && !batch.isEmpty())) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    private CompletableFuture<List<Retries.Part>> retry(
            Call call, int parts, Supplier<Attempts> attempts, Retries.Sender sender) {
        if (call.isBlocking()) {
            return new Retries(call, nodes, parts, attempts, sender).run();
        }
        CompletableFuture<Boolean> hasSlot = asyncSlots.acquire(timeoutNanos);
        return (hasSlot.isDone() ? hasSlot : call.await(hasSlot, () -> false))
                .thenCompose(isAdmitted -> {
                    Retries retries = new Retries(call, nodes, parts, attempts, sender);
                    return isAdmitted || call.isAborted()
                            ? retries.run()
                            : retries.refuse("not sent, because " + MAX_ASYNC_IN_FLIGHT
                                    + " earlier calls were in flight until the timeout. Start fewer calls at a time");
                })
                .whenComplete((ended, failure) -> {
                    hasSlot.complete(false);
                    if (hasSlot.join()) {
                        asyncSlots.release();
                    }
                });
    }

    private CompletableFuture<List<Answer>> ask(
            String node, List<Operation> operations, Map<String, String> headers, long patienceNanos) {
        String query = timeout(patienceNanos) + quorum;
        Operation first = operations.get(0);
        return operations.size() == 1 && first.prefersOwnRequest()
                ? nodes.send(node, first.asRequest(query), headers, patienceNanos, List::of)
                : nodes.send(
                        node,
                        Request.batch(query, operations),
                        headers,
                        patienceNanos,
                        answer -> answer.split(operations.size()));
    }
}
