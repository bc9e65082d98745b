package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.sim.history.Linearization;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.history.StrongOperation.Condition;
import dev.gramme.sim.history.StrongOperation.Kind;
import dev.gramme.sim.history.StrongOperation.Result;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Clients that read a few keys of a strong bucket, and write them with conditions. One order must explain it. */
final class StrongWorkload implements Workload {
    private static final int KEYS = 3;

    private final Clients clients;
    private final AtomicInteger names = new AtomicInteger();
    private final Map<String, Queue<StrongOperation>> history = new ConcurrentHashMap<>();

    StrongWorkload(Clients clients) {
        this.clients = clients;
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(500);
    }

    @Override
    public void prepare() {
        clients.insist(
                "/v1/buckets/strong", request -> Clients.withJson(request, "PUT", "{\"consistency\":\"strong\"}"));
    }

    @Override
    public void step(Random random) {
        String path = "/v1/kv/strong/k" + random.nextInt(KEYS) + "?" + Clients.STRICT;
        String name = "w" + names.incrementAndGet();
        if (random.nextInt(3) == 0) {
            String add = "{\"add\":{\"/names\":[\"" + name + "\"]}}";
            send(path, name, Kind.PATCH, Condition.NONE, request -> Clients.withJson(request, "PATCH", add));
            return;
        }
        Answer read = send(path, "before " + name, Kind.READ, Condition.NONE, HttpRequest.Builder::GET);
        UnaryOperator<HttpRequest.Builder> put =
                request -> Clients.withJson(request, "PUT", "{\"names\":[\"" + name + "\"]}");
        if (read.status() != 200) {
            send(path, name, Kind.PUT, Condition.ABSENT, request -> put.apply(request.header("If-None-Match", "*")));
        } else {
            boolean deletes = random.nextInt(4) == 0;
            UnaryOperator<HttpRequest.Builder> write = deletes ? HttpRequest.Builder::DELETE : put;
            send(
                    path,
                    name,
                    deletes ? Kind.DELETE : Kind.PUT,
                    Condition.is(namesIn(read)),
                    request -> write.apply(request.header("If-Match", read.etag())));
        }
    }

    /** Sends a request until it is decided or the client gives up, records it, and returns the last answer. */
    private Answer send(
            String path, String name, Kind kind, Condition condition, UnaryOperator<HttpRequest.Builder> details) {
        StrongOperation operation = begin(path, name, kind, condition);
        List<Answer> answers = clients.send(
                path,
                request -> details.apply(kind == Kind.READ ? request : request.header("Idempotency-Key", name)),
                answer -> answer.status() == 412 ? List.of() : List.of(answer));
        answers.forEach(answer -> record(operation, answer));
        return answers.getLast();
    }

    private static void record(StrongOperation operation, Answer answer) {
        Set<String> shown = operation.kind() == Kind.READ && answer.isServed() ? namesIn(answer) : null;
        operation.sent();
        operation.answered(resultOf(answer), shown, answer.endedNanos());
    }

    private static Result resultOf(Answer answer) {
        if (answer.isServed()) {
            return Result.DONE;
        }
        if (answer.status() == 412) {
            return Result.REFUSED;
        }
        return answer.hasFailed() ? Result.FAILED : Result.UNKNOWN;
    }

    private static Set<String> namesIn(Answer read) {
        Set<String> found = new HashSet<>();
        if (read.status() == 200) {
            for (JsonNode name : Values.json(read.body()).path("names")) {
                found.add(name.asText());
            }
        }
        return found;
    }

    @Override
    public void finish() {
        for (String path : history.keySet()) {
            StrongOperation read = begin(path, "last", Kind.READ, Condition.NONE);
            record(read, clients.insist(path, HttpRequest.Builder::GET));
        }
    }

    private StrongOperation begin(String path, String name, Kind kind, Condition condition) {
        StrongOperation operation = new StrongOperation(name, kind, condition, clients.nowNanos());
        history.computeIfAbsent(path, key -> new ConcurrentLinkedQueue<>()).add(operation);
        return operation;
    }

    @Override
    public List<String> violations() {
        return history.entrySet().stream()
                .flatMap(key -> Linearization.violation(List.copyOf(key.getValue())).stream()
                        .map(violation -> key.getKey() + ": " + violation))
                .toList();
    }
}
