package dev.gramme.it.torture;

import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.history.Operation;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.DocumentChange;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Clients that read and patch the same few documents at once. As in the simulator, each patch increments a counter and
 * adds its name to a set. Some also add or discard an element that others use too.
 */
final class DocumentWorkload implements Workload {
    private static final List<String> ELEMENTS = List.of("", "tea", "milk");

    private final Clients clients;
    private final KeyRequests requests;
    private final Map<Key, Integer> changes = new ConcurrentHashMap<>();

    DocumentWorkload(Clients clients, KeyRequests requests) {
        this.clients = clients;
        this.requests = requests;
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(250);
    }

    @Override
    public void prepare() {
        clients.setPolicy(Bucket.DOCUMENTS, "merge");
    }

    @Override
    public void step(Random random) {
        boolean strict = random.nextBoolean();
        if (random.nextInt(3) == 0) {
            requests.get(requests.pick(Bucket.DOCUMENTS, random, 0.5), strict);
        } else {
            String element = ELEMENTS.get(random.nextInt(ELEMENTS.size()));
            boolean discards = !element.isEmpty() && random.nextInt(3) == 0;
            Key key = requests.pick(Bucket.DOCUMENTS, random, 0.05);
            patch(key, strict, discards ? DocumentChange.Kind.DISCARD : DocumentChange.Kind.ADD, element);
        }
    }

    private void patch(Key key, boolean strict, DocumentChange.Kind kind, String element) {
        int number = changes.merge(key, 1, Integer::sum) - 1;
        JsonArray added = JsonArray.of("w" + number);
        JsonObject json = JsonObject.of(
                "increment", JsonObject.of("/count", DocumentChange.amountOf(number)),
                "add", JsonObject.of("/items", added));
        if (kind == DocumentChange.Kind.DISCARD) {
            json.put("discard", JsonObject.of("/items", JsonArray.of(element)));
        } else if (!element.isEmpty()) {
            added.add(element);
        }
        List<Answer> answers = clients.send(
                KeyRequests.path(key, strict),
                request -> Clients.withJson(request.header("Idempotency-Key", "w" + number), "PATCH", json.encode()));
        clients.journal().add(key, new Operation.Patch(number, kind, element, requests.attempts(key, strict, answers)));
    }

    /** Reads each document twice, mostly through different nodes. */
    @Override
    public void finish() {
        for (Key key : clients.journal().keys(Bucket.DOCUMENTS)) {
            requests.getFinally(key);
            requests.getFinally(key);
        }
    }
}
