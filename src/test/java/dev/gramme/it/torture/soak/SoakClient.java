package dev.gramme.it.torture.soak;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.RetryingClient.Attempt;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Sends requests to the running nodes in turn, and retries each one until it is served. Thread-safe. */
final class SoakClient {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_IN_FLIGHT = 16;
    private static final RetryingClient CLIENT = RetryingClient.within(TIMEOUT, Duration.ofSeconds(15))
            .withBackoff(failures -> 100L * Math.min(failures, 20));

    private final List<TestNode> nodes;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT, true);
    private final AtomicInteger turn = new AtomicInteger();
    private final LongAdder served = new LongAdder();
    private final LongAdder retries = new LongAdder();

    SoakClient(List<TestNode> nodes) {
        this.nodes = nodes;
    }

    long served() {
        return served.sum();
    }

    long retries() {
        return retries.sum();
    }

    HttpResponse<String> send(String path, UnaryOperator<HttpRequest.Builder> request) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        inFlight.acquireUninterruptibly();
        try {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new AssertionError(path + " waited behind other requests for " + TIMEOUT);
            }
            Attempt last = CLIENT.sendUntil(
                    earlier -> nextNode(),
                    path,
                    request,
                    attempt -> isServed(attempt) || attempt.endedNanos() - deadlineNanos >= 0);
            retries.add(last.retries());
            if (!isServed(last)) {
                throw new AssertionError(path + " was not served within " + TIMEOUT + ": " + last);
            }
            served.increment();
            return last.finalResponse();
        } finally {
            inFlight.release();
        }
    }

    private static boolean isServed(Attempt attempt) {
        return attempt.response() != null && !isTemporaryFailure(attempt.response());
    }

    private TestNode nextNode() {
        List<TestNode> running = nodes.stream().filter(TestNode::runs).toList();
        if (running.isEmpty()) {
            throw new AssertionError("no node is running");
        }
        return running.get(Math.floorMod(turn.incrementAndGet(), running.size()));
    }

    private static boolean isTemporaryFailure(HttpResponse<String> answer) {
        String body = answer.body();
        return switch (answer.statusCode()) {
            case 408, 429, 503, 504 -> true;
            case 400 -> body.contains("ThrottlingException");
            // DynamoDB's API reports an unknown outcome in this way.
            case 500 -> body.contains("InternalServerError") && !body.contains("unexpectedly");
            default -> false;
        };
    }

    /** Calls DynamoDB's API. Any refusal is an error. */
    JsonNode call(String operation, String json) {
        return call(operation, json, null);
    }

    /** @param ifDone part of the refusal that a retry gets if an earlier attempt has succeeded */
    JsonNode call(String operation, String json, @Nullable String ifDone) {
        String invocation = UUID.randomUUID().toString();
        AtomicInteger attempts = new AtomicInteger();
        HttpResponse<String> answer = send(
                "/",
                http -> http.POST(HttpRequest.BodyPublishers.ofString(json))
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .header("amz-sdk-invocation-id", invocation)
                        .header("amz-sdk-request", "attempt=" + attempts.incrementAndGet()));
        boolean wasDone = attempts.get() > 1 && ifDone != null && answer.body().contains(ifDone);
        if (answer.statusCode() != 200 && !wasDone) {
            throw new AssertionError("%s %.100s was refused: %s".formatted(operation, json, answer.body()));
        }
        return Values.json(answer.body());
    }
}
