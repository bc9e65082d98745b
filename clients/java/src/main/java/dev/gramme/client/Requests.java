package dev.gramme.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Sends requests as {@link Attempts} decides, and turns their outcomes into answers or exceptions. Thread-safe. */
final class Requests {
    private static final int MAX_LANES = 1_024;

    /** The cluster remembers a transaction for a day. */
    private static final long MAX_TRANSACTION_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Nodes nodes;
    private final long timeoutNanos;
    private final String quorum;
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextInt(1 << 16));
    private final Map<Lane, SharedBatches> lanes = new ConcurrentHashMap<>();

    /**
     * Only calls of one lane share a batch. So a get never waits for an fsync, a local bucket never waits for a strong
     * one across sites, and no call is sent with another user's token.
     */
    private record Lane(boolean isWrite, String bucket, String authorization) {}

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

    /** Sends a GET with failover. Like all calls here, it returns a success, siblings or a missing key, or throws. */
    Answer read(String path) {
        return send(path, attempts(false), request -> request, () -> false);
    }

    /** Sends a write with failover and one idempotency key. See {@link Attempts#outcome} for the last parameter. */
    Answer write(String method, String path, String json, BooleanSupplier remembersRefusals, String... headers) {
        String key = UUID.randomUUID().toString();
        UnaryOperator<HttpRequest.Builder> request =
                r -> (headers.length == 0 ? r : r.headers(headers)).header("Idempotency-Key", key);
        return send(path, attempts(true), r -> with(request.apply(r), method, json), remembersRefusals);
    }

    /** Sends a transaction with failover and one idempotency key. */
    Answer commit(String operations) {
        String key = UUID.randomUUID().toString();
        long nowNanos = System.nanoTime();
        Attempts attempts = new Attempts(true, timeoutNanos, MAX_TRANSACTION_NANOS, nowNanos);
        String path = "/v1/transactions" + timeout(attempts.patienceNanos(nowNanos));
        return send(path, attempts, r -> with(r.header("Idempotency-Key", key), "POST", operations), () -> true);
    }

    private Attempts attempts(boolean isWrite) {
        return new Attempts(isWrite, timeoutNanos, System.nanoTime());
    }

    /** The node gives up first. It then says what it has done, and answers the operations that were quick. */
    private static String timeout(long patienceNanos) {
        return "?timeout=" + Math.max(1, Math.min(60_000, TimeUnit.NANOSECONDS.toMillis(patienceNanos) * 2 / 3));
    }

    private Answer send(String path, Attempts attempts, UnaryOperator<HttpRequest.Builder> request, BooleanSupplier r) {
        List<Call<String>> call = List.of(new Call<>(path, attempts));
        retry(call, (open, patience) -> List.of(ask(node(open), path, patience, request)));
        return call.get(0).result(path, r);
    }

    /** Runs one operation. Its first attempt may share a batch; later ones go alone, so that they hold up no others. */
    Answer run(Operation operation, BooleanSupplier isStrong) {
        List<Call<Operation>> call = List.of(new Call<>(operation, attempts(operation.isWrite())));
        SharedBatches shared = batchesOf(operation);
        retry(
                call,
                (open, patience) -> open.get(0).isFirst
                        ? List.of(shared.send(operation, patience, batch -> ask(node(open), batch, patience)))
                        : ask(node(open), List.of(operation), patience));
        return call.get(0).result(operation.path(), isStrong);
    }

    private SharedBatches batchesOf(Operation operation) {
        if (lanes.size() >= MAX_LANES) {
            lanes.clear();
        }
        try {
            String bucket = operation.fields().path("bucket").asText();
            return lanes.computeIfAbsent(
                    new Lane(operation.isWrite(), bucket, nodes.authorization()), first -> new SharedBatches());
        } catch (RuntimeException noToken) {
            return new SharedBatches(); // The attempt asks for a token again, and reports the failure.
        }
    }

    /** Runs operations in batches of their own, and stops after the first batch in which one does not succeed. */
    List<Answer> runAll(List<Operation> operations) {
        List<Answer> answers = new ArrayList<>();
        while (answers.size() < operations.size()) {
            List<Call<Operation>> calls = new ArrayList<>();
            int bytes = 0;
            for (Operation next : operations.subList(answers.size(), operations.size())) {
                bytes += next.size();
                if (calls.size() == SharedBatches.MAX_OPERATIONS
                        || (bytes > SharedBatches.MAX_BYTES && !calls.isEmpty())) {
                    break;
                }
                calls.add(new Call<>(next, attempts(next.isWrite())));
            }
            retry(
                    calls,
                    (open, patience) ->
                            ask(node(open), open.stream().map(c -> c.request).toList(), patience));
            try {
                calls.forEach(call -> answers.add(call.result(call.request.path(), () -> false)));
            } catch (RequestFailedException e) {
                boolean isPartlyDone = !answers.isEmpty()
                        || calls.stream().anyMatch(c -> c.attempts.outcome(() -> false) != Attempts.Outcome.FAILED);
                throw operations.get(0).isWrite() && isPartlyDone
                        ? new OutcomeUnknownException("only some values were written: " + e.getMessage(), e.type())
                        : e;
            }
        }
        return answers;
    }

    /** A request or operation, and its attempts so far. */
    private final class Call<R> {
        final R request;
        final Attempts attempts;
        Answer last = Answer.none("", false, "not sent");
        boolean isFirst = true;

        Call(R request, Attempts attempts) {
            this.request = request;
            this.attempts = attempts;
        }

        /** Returns whether to try again. */
        boolean ended(Answer answer) {
            last = answer;
            isFirst = false;
            long retryAfterNanos =
                    TimeUnit.SECONDS.toNanos(answer.fields().path("retryAfter").asInt());
            return attempts.ended(answer.node(), answer.status(), answer.problem("outcome"), retryAfterNanos);
        }

        Answer result(String path, BooleanSupplier remembersRefusals) {
            Attempts.Outcome outcome = last.isAbsent() ? Attempts.Outcome.DONE : attempts.outcome(remembersRefusals);
            if (outcome == Attempts.Outcome.DONE) {
                return last;
            }
            String message = last.node() + path + ": " + last.describe();
            throw switch (outcome) {
                case CONDITION_FAILED -> new ConditionFailedException(message, last.problem("type"));
                case FAILED ->
                    new RequestFailedException(
                            message, last.problem("type"), last.fields().has("streamEnded"));
                case DONE, UNKNOWN ->
                    new OutcomeUnknownException("the write may still take effect: " + message, last.problem("type"));
            };
        }
    }

    private interface Attempt<R> {
        /** Sends these calls in one request, and returns an answer for each. */
        List<Answer> send(List<Call<R>> open, long patienceNanos);
    }

    private <R> void retry(List<Call<R>> calls, Attempt<R> attempt) {
        List<Call<R>> open = calls;
        while (!open.isEmpty() && !Thread.currentThread().isInterrupted()) {
            long patienceNanos = open.get(0).attempts.patienceNanos(System.nanoTime());
            if (patienceNanos == 0) {
                return;
            }
            List<Answer> answers = attempt.send(open, patienceNanos);
            List<Call<R>> again = new ArrayList<>();
            long pauseNanos = 0;
            for (int i = 0; i < open.size(); i++) {
                Call<R> call = open.get(i);
                if (call.ended(answers.get(i))) {
                    again.add(call);
                    double random = ThreadLocalRandom.current().nextDouble();
                    pauseNanos = Math.max(
                            pauseNanos, call.attempts.pauseNanos(nodes.urls().size(), random));
                }
            }
            open = again;
            if (!open.isEmpty() && open.get(0).attempts.patienceNanos(System.nanoTime() + pauseNanos) == 0) {
                return;
            }
            pause(pauseNanos);
        }
    }

    static void pause(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <R> String node(List<Call<R>> open) {
        return open.get(0).attempts.node(nodes.order(turn.getAndIncrement()));
    }

    private List<Answer> ask(String node, List<Operation> operations, long patienceNanos) {
        String query = timeout(patienceNanos) + quorum;
        Operation first = operations.get(0);
        if (operations.size() == 1 && !first.isWrite()) {
            return List.of(ask(node, first.path() + query + "&resolve=siblings", patienceNanos, request -> request));
        }
        ArrayNode batch = Answer.JSON.createArrayNode();
        operations.forEach(operation -> batch.add(operation.fields()));
        return ask(node, "/v1/batch" + query, patienceNanos, r -> with(r, "POST", batch.toString()))
                .split(operations.size());
    }

    /** Makes one attempt at one node. */
    Answer ask(String node, String path, long patienceNanos, UnaryOperator<HttpRequest.Builder> request) {
        long deadlineNanos = System.nanoTime() + patienceNanos;
        // The timeout of a request covers only the head of its response, and a node may stop in the middle of the body.
        // That connection then stays open until the node goes on or ends.
        HttpResponse.BodyHandler<byte[]> inTime = head -> {
            HttpResponse.BodySubscriber<byte[]> body = HttpResponse.BodySubscribers.ofByteArray();
            var unused = body.getBody()
                    .toCompletableFuture()
                    .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            return body;
        };
        try {
            return Answer.of(node, nodes.ask(node, path, Duration.ofNanos(patienceNanos), request, inTime));
        } catch (IOException e) {
            return Answer.none(node, Nodes.mayHaveArrived(e), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.none(node, true, "interrupted");
        } catch (RuntimeException e) {
            // The supplier of tokens has failed, or Java can't parse the response. Earlier attempts must still count.
            return Answer.none(node, e instanceof IllegalArgumentException, e.toString());
        }
    }

    private static HttpRequest.Builder with(HttpRequest.Builder request, String method, String json) {
        return json.isEmpty()
                ? request.method(method, HttpRequest.BodyPublishers.noBody())
                : request.header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json));
    }
}
