package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.history.Operation;
import dev.gramme.model.ring.Key;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** Clients that list a group of keys with a strict quorum, each page at another node. */
record ListingWorkload(Clients clients, KeyRequests requests, List<String> buckets) implements Workload {
    @Override
    public Duration gap() {
        return Duration.ofSeconds(4);
    }

    @Override
    public void step(Random random) {
        String bucket = buckets.get(random.nextInt(buckets.size()));
        String group = requests.group(random, 0.5);
        list(
                bucket,
                "&limit=3&prefix=" + group,
                KeyRequests.keys(bucket, group),
                false,
                path -> clients.send(path, HttpRequest.Builder::GET).getLast());
    }

    @Override
    public void finish() {
        for (String bucket : buckets) {
            list(
                    bucket,
                    "",
                    clients.journal().keys(bucket),
                    true,
                    path -> clients.insist(path, HttpRequest.Builder::GET));
        }
    }

    /** @param possible all keys that the listing may show */
    private void list(String bucket, String query, List<Key> possible, boolean isFinal, Function<String, Answer> get) {
        long beganNanos = clients.nowNanos();
        List<Key> shown = new ArrayList<>();
        String next = "/v1/kv/" + bucket + "?" + Clients.STRICT + query;
        Answer answer;
        do {
            answer = get.apply(next);
            if (!answer.isServed()) {
                return;
            }
            JsonNode page = Values.json(answer.body());
            page.path("keys")
                    .forEach(key -> shown.add(Key.of(bucket, key.path("key").asText())));
            next = page.path("next").asText();
        } while (!next.isEmpty());
        assertThat(shown).as("the keys of %s%s", bucket, query).isSubsetOf(possible);
        for (Key key : possible) {
            int times = Collections.frequency(shown, key);
            clients.journal()
                    .add(key, new Operation.Listing(answer.asked(), isFinal, beganNanos, answer.endedNanos(), times));
        }
    }
}
