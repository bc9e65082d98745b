package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Clients that write to a bucket with a stream, and a reader that asks any node and keeps a copy. The copy must end
 * equal to the bucket. In a history, each event must continue the one before it, and no acknowledged write may be
 * missing.
 */
final class StreamWorkload implements Workload {
    private static final int KEYS = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Clients clients;
    private final String kind;
    private final String bucket;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ReentrantLock reader = new ReentrantLock();

    private final Map<String, String> copy = new TreeMap<>();
    private final Set<String> seen = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private String position = "start";

    /** @param kind keys or history */
    StreamWorkload(Clients clients, String kind) {
        this.clients = clients;
        this.kind = kind;
        this.bucket = "feed-of-" + kind;
    }

    private boolean isHistory() {
        return kind.equals("history");
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(1_500);
    }

    @Override
    public void prepare() {
        String path = "/v1/buckets/" + bucket;
        String properties = "{\"conflictPolicy\":\"%s\",\"changes\":\"%s\"}"
                .formatted(isHistory() ? "strong" : "last-write-wins", kind);
        clients.insist(path, request -> Clients.withJson(request, "PUT", properties));
        clients.awaitEverywhere(path, "\"changes\":\"" + kind + "\"");
        apply(clients.insist(changes(), HttpRequest.Builder::GET));
    }

    @Override
    public void step(Random random) {
        String value = UUID.randomUUID().toString();
        boolean deletes = random.nextInt(5) == 0;
        List<Answer> answers = clients.send(
                "/v1/kv/" + bucket + "/k" + random.nextInt(KEYS) + "?" + Clients.STRICT,
                request -> (deletes ? request.DELETE() : request.PUT(HttpRequest.BodyPublishers.ofString(value)))
                        .header("Idempotency-Key", value));
        if (!deletes && answers.getLast().status() / 100 == 2) {
            acknowledged.add(value);
        }
        if (reader.tryLock()) {
            try {
                // A read of a stream needs the owners of several keys, so it is no measure of availability.
                apply(clients.ask(changes()));
            } finally {
                reader.unlock();
            }
        }
    }

    private String changes() {
        return "/v1/changes/" + bucket + "?wait=1&after=" + position;
    }

    private void apply(Answer answer) {
        if (answer.status() != 200) {
            return;
        }
        JsonNode page = Values.json(answer.body());
        for (JsonNode change : page.path("changes")) {
            String value = change.at("/siblings/0/text").asText("");
            String before = copy.put(change.path("key").asText(), value);
            if (isHistory() && !change.at("/old/text").asText("").equals(before == null ? "" : before)) {
                violations.add("in the history, " + change + " follows the value '" + before + "'");
            }
            seen.add(value);
        }
        position = page.path("next").asText();
    }

    @Override
    public void finish() {
        long deadlineNanos = clients.nowNanos() + TIMEOUT.toNanos();
        List<String> differences;
        do {
            apply(clients.insist(changes(), HttpRequest.Builder::GET));
            differences = differences();
        } while (!differences.isEmpty() && clients.nowNanos() < deadlineNanos);
        violations.addAll(differences);
    }

    private List<String> differences() {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            Answer read =
                    clients.insist("/v1/kv/" + bucket + "/k" + i + "?" + Clients.STRICT, HttpRequest.Builder::GET);
            String value = read.status() == 200 ? read.body() : "";
            if (!copy.getOrDefault("k" + i, "").equals(value)) {
                differences.add(bucket + "/k" + i + " is '" + value + "', and its copy '" + copy.get("k" + i) + "'");
            }
        }
        if (isHistory()) {
            acknowledged.stream()
                    .filter(value -> !seen.contains(value))
                    .forEach(value -> differences.add("the history lacks the acknowledged write " + value));
        }
        return differences;
    }

    @Override
    public List<String> violations() {
        return violations;
    }
}
