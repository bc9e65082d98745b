package dev.gramme.it.harness;

import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.RetryingClient.Attempt;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A client of a {@link Load}. It puts and gets its own keys, some of them new, and asks the nodes in turn. */
final class LoadClient {
    private static final RetryingClient CLIENT = RetryingClient.upTo(Retries.MAX_ATTEMPTS, Duration.ofSeconds(8));
    private static final int PUTS_IN_TEN = 6;
    private static final int NEW_KEYS_IN_TEN_PUTS = 4;
    private static final int MAX_KEYS = 600;

    private final Load load;
    private final int number;
    private final long gapNanos;
    private final Random random;
    private final List<AcknowledgedKey> keys = new ArrayList<>();
    private int turn;
    private long dueNanos;
    private LoadPeriod period;

    LoadClient(Load load, int number, long gapNanos) {
        this.load = load;
        this.number = number;
        this.gapNanos = gapNanos;
        this.random = new Random(number);
        this.turn = number;
        this.dueNanos = System.nanoTime() + random.nextLong(gapNanos);
        this.period = load.currentPeriod();
    }

    /** Returns the keys that were acknowledged at least once. To be called after the client has ended. */
    List<AcknowledgedKey> keys() {
        return keys;
    }

    long pauseNanos() {
        return dueNanos - System.nanoTime();
    }

    /** Sends the request that is due. */
    void request() {
        if (period != load.currentPeriod()) {
            // A backlog of the previous period must not delay the next one.
            period = load.currentPeriod();
            dueNanos = System.nanoTime();
        }
        if (keys.isEmpty() || random.nextInt(10) < PUTS_IN_TEN) {
            put();
        } else {
            get();
        }
        dueNanos += gapNanos;
    }

    private void put() {
        boolean isNew = keys.isEmpty() || (keys.size() < MAX_KEYS && random.nextInt(10) < NEW_KEYS_IN_TEN_PUTS);
        AcknowledgedKey key = isNew ? new AcknowledgedKey(number + "-" + keys.size()) : existingKey();
        HttpResponse<String> done = succeed(key, request -> {
            request.header("Idempotency-Key", key.idempotencyKey())
                    .PUT(HttpRequest.BodyPublishers.ofString(key.next()));
            if (key.context() != null) {
                request.header("Gramme-Context", key.context());
            }
            return request;
        });
        if (done == null) {
            return;
        }
        if (done.statusCode() != 204) {
            throw new AssertionError("put: " + done.statusCode() + " " + done.body() + " for " + key);
        }
        load.currentPeriod().put(Duration.ofNanos(System.nanoTime() - dueNanos));
        key.acknowledge(done.headers().firstValue("Gramme-Context").orElse(null));
        if (isNew) {
            keys.add(key);
        }
    }

    private void get() {
        AcknowledgedKey key = existingKey();
        HttpResponse<String> done = succeed(key, HttpRequest.Builder::GET);
        if (done != null) {
            load.currentPeriod().get(Duration.ofNanos(System.nanoTime() - dueNanos));
            load.read(key, done);
        }
    }

    private AcknowledgedKey existingKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    /** Returns the first response that needs no retry, or null if the load was abandoned before it came. */
    private @Nullable HttpResponse<String> succeed(AcknowledgedKey key, UnaryOperator<HttpRequest.Builder> request) {
        String path = "/v1/kv/load/" + key.key() + load.query();
        Attempt last = CLIENT.sendUntil(RetryingClient.inTurn(load.nodes(), turn), path, request, attempt -> {
            record(key, attempt);
            return attempt.isFinal() || load.isAbandoned();
        });
        turn += last.retries() + 1;
        if (!last.isFinal() && !load.isAbandoned()) {
            throw new AssertionError("failed " + Retries.MAX_ATTEMPTS + " times: " + key);
        }
        return last.isFinal() ? last.response() : null;
    }

    private void record(AcknowledgedKey key, Attempt attempt) {
        HttpResponse<String> response = attempt.response();
        if (response == null) {
            key.addToHistory(attempt.toString());
        } else {
            key.addToHistory(response.request().method() + " at "
                    + attempt.node().id() + " " + response.statusCode() + " " + attempt.reason());
        }
        if (!attempt.isFinal()) {
            load.currentPeriod().repeat(attempt.retries(), attempt.reason());
        }
    }
}
