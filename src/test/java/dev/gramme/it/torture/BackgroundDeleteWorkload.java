package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.history.Operation;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;

/** Clients that delete a group of keys in the background, often while others still write them. */
final class BackgroundDeleteWorkload implements Workload {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Clients clients;
    private final KeyRequests requests;
    private final List<String> buckets;

    /** Of the deletes that no node has reported as done yet. */
    private final Queue<String> links = new ConcurrentLinkedQueue<>();

    BackgroundDeleteWorkload(Clients clients, KeyRequests requests, List<String> buckets) {
        this.clients = clients;
        this.requests = requests;
        this.buckets = buckets;
    }

    @Override
    public Duration gap() {
        return Duration.ofSeconds(17);
    }

    @Override
    public void step(Random random) {
        String bucket = buckets.get(random.nextInt(buckets.size()));
        String group = requests.group(random, 0.3);
        String name = requests.nextName();
        long beganNanos = clients.nowNanos();
        // A delete that may or may not have begun would excuse any loss, so the client does not give up.
        Answer answer = clients.insist(
                "/v1/kv/" + bucket + "?prefix=" + group,
                request -> request.header("Idempotency-Key", name).DELETE());
        links.add(Values.json(answer.body()).path("link").asText());
        KeyRequests.keys(bucket, group)
                .forEach(key -> clients.journal()
                        .add(key, new Operation.BackgroundDelete(answer.asked(), beganNanos, answer.endedNanos())));
        // The cluster remembers only the last deletes that are over.
        dropThoseDone();
    }

    private void dropThoseDone() {
        links.removeIf(link -> {
            Answer answer = clients.insist(link, HttpRequest.Builder::GET);
            return Values.json(answer.body()).path("state").asText().equals("done");
        });
    }

    @Override
    public void settle() {
        Awaitility.await("all background deletes are done").atMost(TIMEOUT).untilAsserted(() -> {
            dropThoseDone();
            assertThat(links).isEmpty();
        });
    }
}
