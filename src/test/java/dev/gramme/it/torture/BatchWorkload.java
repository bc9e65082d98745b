package dev.gramme.it.torture;

import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.history.Operation;
import dev.gramme.model.ring.Key;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Clients that put a whole group of keys in one batch. Some of the values expire. */
record BatchWorkload(Clients clients, KeyRequests requests, List<String> buckets) implements Workload {
    @Override
    public Duration gap() {
        return Duration.ofSeconds(4);
    }

    @Override
    public void step(Random random) {
        boolean strict = random.nextBoolean();
        List<Key> keys = KeyRequests.keys(buckets.get(random.nextInt(buckets.size())), requests.group(random, 0));
        int ttlSeconds = random.nextInt(3) == 0 ? 1 + random.nextInt(ValueWorkload.MAX_TTL_SECONDS) : 0;
        String name = requests.nextName();
        JsonArray batch = new JsonArray();
        for (Key key : keys) {
            JsonObject put = JsonObject.of(
                    "op", "put", "bucket", key.bucket(), "key", key.name().text(), "text", KeyRequests.valueOf(name));
            batch.add(ttlSeconds > 0 ? put.put("ttl", ttlSeconds) : put);
        }
        List<Answer> answers = clients.send(
                "/v1/batch" + (strict ? "?" + Clients.STRICT : ""),
                request -> Clients.withJson(request.header("Idempotency-Key", name), "POST", batch.encode()),
                answer -> IntStream.range(0, keys.size()).mapToObj(answer::part).toList());
        for (Key key : keys) {
            List<Answer> own =
                    answers.stream().map(each -> each.part(keys.indexOf(key))).toList();
            clients.journal()
                    .add(key, new Operation.Put(name, false, ttlSeconds, null, requests.attempts(key, strict, own)));
        }
    }
}
