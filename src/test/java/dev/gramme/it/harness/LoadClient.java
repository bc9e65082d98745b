package dev.gramme.it.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of a {@link Load}. It puts and gets its own keys, some of them new, and asks the nodes in turn. */
final class LoadClient implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int PUTS_IN_TEN = 6;
    private static final int NEW_KEYS_IN_TEN_PUTS = 4;
    private static final int MAX_KEYS = 600;

    private final Load load;
    private final int number;
    private final long gapNanos;
    private final Random random;
    private final List<AcknowledgedKey> keys = new ArrayList<>();
    private int turn;

    LoadClient(Load load, int number, long gapNanos) {
        this.load = load;
        this.number = number;
        this.gapNanos = gapNanos;
        this.random = new Random(number);
        this.turn = number;
    }

    /** Returns the keys that were acknowledged at least once. To be called after the client has ended. */
    List<AcknowledgedKey> keys() {
        return keys;
    }

    @Override
    public void run() {
        long due = System.nanoTime() + random.nextLong(gapNanos);
        LoadPeriod period = load.currentPeriod();
        try {
            while (!load.pause(due - System.nanoTime())) {
                if (period != load.currentPeriod()) {
                    // A backlog of the previous period must not delay the next one.
                    period = load.currentPeriod();
                    due = System.nanoTime();
                }
                if (keys.isEmpty() || random.nextInt(10) < PUTS_IN_TEN) {
                    put(due);
                } else {
                    get(due);
                }
                due += gapNanos;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError e) {
            load.wrong().add("client " + number + ": " + e);
        }
    }

    private void put(long due) throws InterruptedException {
        boolean isNew = keys.isEmpty() || (keys.size() < MAX_KEYS && random.nextInt(10) < NEW_KEYS_IN_TEN_PUTS);
        AcknowledgedKey key = isNew ? new AcknowledgedKey(number + "-" + keys.size()) : existingKey();
        HttpResponse<String> done = succeed(key, request -> {
            request.header("Idempotency-Key", key.idempotencyKey())
                    .PUT(HttpRequest.BodyPublishers.ofString(key.next()));
            if (key.context() != null) {
                request.header("Gramme-Context", key.context());
            }
        });
        if (done == null) {
            return;
        }
        if (done.statusCode() != 204) {
            load.wrong().add("put: " + done.statusCode() + " " + done.body() + " for " + key);
            return;
        }
        load.currentPeriod().put(Duration.ofNanos(System.nanoTime() - due));
        key.acknowledge(done.headers().firstValue("Gramme-Context").orElse(null));
        if (isNew) {
            keys.add(key);
        }
    }

    private void get(long due) throws InterruptedException {
        AcknowledgedKey key = existingKey();
        HttpResponse<String> done = succeed(key, HttpRequest.Builder::GET);
        if (done != null) {
            load.currentPeriod().get(Duration.ofNanos(System.nanoTime() - due));
            load.read(key, done);
        }
    }

    private AcknowledgedKey existingKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    /** Returns the first response that needs no retry, or null if the load was abandoned or no such response came. */
    private @Nullable HttpResponse<String> succeed(AcknowledgedKey key, Consumer<HttpRequest.Builder> addDetails)
            throws InterruptedException {
        for (int attempt = 0; attempt < Retries.MAX_ATTEMPTS; attempt++) {
            List<TestNode> nodes = load.nodes();
            TestNode node = nodes.get(Math.floorMod(turn++, nodes.size()));
            URI uri = URI.create(node.url() + "/v1/kv/load/" + key.key() + load.query());
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(uri).timeout(TIMEOUT).header("Authorization", TestNode.AUTHORIZATION);
            addDetails.accept(request);
            String reason;
            try {
                HttpResponse<String> response = load.http().send(request.build(), HttpResponse.BodyHandlers.ofString());
                load.observed(response);
                reason = Retries.reason(response);
                key.addToHistory(
                        response.request().method() + " at " + node.id() + " " + response.statusCode() + " " + reason);
                if (reason.isEmpty()) {
                    return response;
                }
            } catch (IOException e) {
                reason = Retries.reason(e);
                key.addToHistory(node.id() + ": " + e);
            }
            load.currentPeriod().repeat(attempt, reason);
            if (load.pauseBeforeRepeat(Retries.pauseMillis(attempt + 1))) {
                return null;
            }
        }
        load.wrong().add("failed " + Retries.MAX_ATTEMPTS + " times: " + key);
        return null;
    }
}
