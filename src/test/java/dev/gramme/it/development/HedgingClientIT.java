package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Bucket;
import dev.gramme.client.CallListener;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hedged writes at three real nodes: by hand over HTTP, and through a Java client that is given one of them. */
@Tag("native-in-ci")
class HedgingClientIT {
    private static final Map<String, Map<String, String>> BUCKETS = Map.of(
            "siblings", Map.of("conflictPolicy", "siblings"),
            "latest", Map.of("conflictPolicy", "last-write-wins"),
            "documents", Map.of("conflictPolicy", "merge"),
            "strong", Map.of("consistency", "strong"));

    private final AtomicInteger hedges = new AtomicInteger();
    private final CallListener.Observation counting = new CallListener.Observation() {
        @Override
        public void ended(Throwable failure) {}

        @Override
        public void hedged() {
            hedges.incrementAndGet();
        }
    };

    @Test
    void each_write_acts_once_although_its_duplicates_race(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "16");
                Gramme gramme = Gramme.builder(cluster.node(1).url())
                        .timeout(Duration.ofMinutes(1))
                        .listener((operation, bucket) -> counting)
                        .connect()) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            BUCKETS.forEach(gramme::ensure);

            BUCKETS.keySet()
                    .forEach(bucket -> sendLateDuplicate(cluster, gramme.bucket(bucket, Integer.class), bucket));
            assertThat(cluster.node(1)
                            .put("/v1/kv/b/k", "0", "Idempotency-Key", "i", "Gramme-Attempt", "3 2 1")
                            .body())
                    .contains("three ascending times");
            freezeGivenNode(cluster.node(1), gramme);
        }
    }

    private static void sendLateDuplicate(TestCluster cluster, Bucket<Integer> bucket, String name) {
        long now = System.currentTimeMillis();
        String[] headers = {
            "Idempotency-Key",
            "hedged",
            "If-None-Match",
            "\"none\"",
            "Gramme-Attempt",
            (now - 10) + " " + now + " " + (now + 50_000)
        };
        assertThat(cluster.node(2).put("/v1/kv/" + name + "/hot", "0", headers).statusCode())
                .isEqualTo(204);
        IntStream.rangeClosed(1, 40).forEach(number -> bucket.put("hot", number));

        int status =
                cluster.node(3).put("/v1/kv/" + name + "/hot", "0", headers).statusCode();

        assertThat(status).as(name).isEqualTo(204);
        if (name.equals("siblings")) {
            // The key can't tell an unknown duplicate of that age from one that it has forgotten.
            headers[1] = "unknown";
            assertThat(cluster.node(3).put("/v1/kv/siblings/hot", "0", headers).statusCode())
                    .isEqualTo(410);
        }
        assertThat(bucket.get("hot")).as(name).contains(40);
    }

    private void freezeGivenNode(TestNode given, Gramme gramme) {
        Bucket<Object> counters = gramme.bucket("documents", Object.class);
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
        hedges.set(0);
        // On a busy machine, the client may be avoiding the node already.
        int rounds = 0;
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        for (; hedges.get() == 0 && System.nanoTime() - endNanos < 0; rounds++) {
            given.pause();
            keys.forEach(key -> counters.patch(key, Change.increment("/n", 1)));
            given.resume();
            given.awaitReady();
        }

        assertThat(hedges).hasPositiveValue();
        assertThat(counters.getAll(keys).values()).hasSameSizeAs(keys).containsOnly(Map.of("n", rounds));
    }
}
