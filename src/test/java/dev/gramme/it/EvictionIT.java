package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.StrongCounter;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seven nodes under load survive two deaths, and heal without an operator. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class EvictionIT {
    private static final String STRICT = "?quorum=strict";
    private static final int KEYS_PER_ROUND = 32;

    @TempDir
    private Path directory;

    private final List<String> written = new ArrayList<>();
    private final List<String> streamed = new ArrayList<>();
    private final String[] positions = {"start&shard=0", "start&shard=1", "start&shard=2", "start&shard=3"};

    @Test
    void after_an_eviction_a_second_death_stops_nothing_and_both_members_return() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 7, "--partitions", "16", "--evict-after", "3s")) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            TestNode first = cluster.node(1);
            TestNode second = closestPeerOf(first, cluster);
            put(first, "/v1/buckets/accounts", "{\"consistency\":\"strong\"}");
            put(first, "/v1/buckets/ledger", "{\"consistency\":\"strong\",\"changes\":\"history\",\"shards\":4}");
            writeStrongKeysAndReadTheirStream(first);

            try (Load load = Load.start(cluster, STRICT, 4, 20, "eviction");
                    StrongCounter counter = new StrongCounter(cluster.nodes(), 4)) {
                load.awaitRequests(20);
                first.kill9();
                List<TestNode> running = new ArrayList<>(cluster.nodes());
                running.remove(first);
                Operator.awaitSettled(running, 2);
                assertThat(Operator.status(second).at("/ring/evicted").asText()).isEqualTo(first.id());

                second.kill9();
                running.remove(second);
                writeStrongKeysAndReadTheirStream(running.getFirst());

                first.start();
                second.start();
                cluster.awaitReady();
                Operator.awaitSettled(cluster.nodes(), 3);
                JsonNode ring = Operator.status(first).path("ring");
                assertThat(ring.path("members")).hasSize(7);
                assertThat(ring.hasNonNull("evicted")).isFalse();

                List<AcknowledgedKey> acknowledged = load.stop();
                assertThat(load.wrong()).isEmpty();
                counter.assertExact();
                ReadBack.everywhere(List.of(first, second), acknowledged, STRICT);
            }
            writeStrongKeysAndReadTheirStream(first);
            for (String key : written) {
                assertThat(get(second, "/v1/kv/ledger/" + key).path("name").asText())
                        .isEqualTo(key);
            }
        }
    }

    /** Without the eviction, the partitions that the two share would lose their majority. */
    private static TestNode closestPeerOf(TestNode node, TestCluster cluster) {
        Set<Integer> owned = Members.owned(node);
        return cluster.nodes().stream()
                .filter(other -> other != node)
                .max(Comparator.comparingLong(other ->
                        Members.owned(other).stream().filter(owned::contains).count()))
                .orElseThrow();
    }

    private void writeStrongKeysAndReadTheirStream(TestNode node) {
        for (int i = 0; i < KEYS_PER_ROUND; i++) {
            String key = "key-" + written.size();
            put(node, "/v1/kv/ledger/" + key, "{\"name\":\"" + key + "\"}");
            written.add(key);
        }
        Awaitility.await("the stream has every write once")
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> {
                    for (int shard = 0; shard < positions.length; shard++) {
                        JsonNode page = get(node, "/v1/changes/ledger?values=json&wait=0&after=" + positions[shard]);
                        page.path("changes")
                                .forEach(change ->
                                        streamed.add(change.at("/json/name").asText()));
                        positions[shard] = page.path("next").asText();
                    }
                    assertThat(streamed).containsExactlyInAnyOrderElementsOf(written);
                });
    }

    private static void put(TestNode node, String path, String json) {
        Values.ok(Retries.untilAnswered(
                () -> node.put(path, json, "Content-Type", "application/json", "Idempotency-Key", path)));
    }

    private static JsonNode get(TestNode node, String path) {
        return Values.json(
                Values.ok(Retries.untilAnswered(() -> node.get(path))).body());
    }
}
