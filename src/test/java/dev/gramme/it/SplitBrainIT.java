package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Splits five nodes into three and two by cutting the link between two switches. Both sides first commit different
 * changes of the ring, and then take writes while their changes are in progress.
 *
 * <p>When the link is back, every node has exactly the siblings that both sides wrote, and the two changes end in one
 * ring.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class SplitBrainIT {
    private static final int NODES_ON_THE_LEFT = 3;
    private static final int NODES = 5;
    private static final int KEYS_PER_KIND = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    /** The expected values of each key at the end. */
    private final SortedMap<String, List<String>> expected = new TreeMap<>();

    private final SortedMap<String, String> contexts = new TreeMap<>();

    @Test
    void after_a_network_partition_every_node_has_the_writes_of_both_sides_and_the_same_ring() throws Exception {
        try (Namespaces network = Namespaces.make(directory, NODES_ON_THE_LEFT);
                TestCluster cluster = TestCluster.start(directory, network, NODES, "--partitions", "32")) {
            List<TestNode> left = cluster.nodes().subList(0, NODES_ON_THE_LEFT);
            List<TestNode> right = cluster.nodes().subList(NODES_ON_THE_LEFT, NODES);
            Members.awaitAllUp(cluster);
            writeFirstVersions(cluster.nodes());

            network.cut();
            awaitSplit(left, right);
            // Both sides write while a change is in progress, which can't end before the network partition does.
            commitOnBothSides(left.get(1), right.get(1));
            awaitInProgress(left);
            awaitInProgress(right);
            writeOnBothSides(left, right);

            network.heal();
            Members.awaitAllUp(cluster);
            Operator.awaitSettled(cluster.nodes(), 2);
            Members.awaitNoHints(cluster);
            Members.awaitComplete(cluster);
            assertSiblings(cluster, "?r=3");
            assertSiblings(cluster, "?r=2&quorum=strict");
            assertOwnersAgree(cluster);
        }
    }

    /** Writes the keys that exist before the network partition, of every kind. */
    private void writeFirstVersions(List<TestNode> nodes) {
        for (String kind : List.of("both", "left", "right", "neither", "twice", "merged")) {
            for (int i = 0; i < KEYS_PER_KIND; i++) {
                String key = kind + "-" + i;
                contexts.put(key, write(nodes.get(i % NODES), key, "before"));
                expected.put(key, List.of("before"));
            }
        }
    }

    /** Commits two different plans. Neither side knows the other's. */
    private static void commitOnBothSides(TestNode here, TestNode there) {
        Operator.commit(here, Operator.weight(here, "n1", 200));
        Operator.commit(there, Operator.weight(there, "n5", 300));
    }

    /** Waits until writes need the owners of both rings. */
    private static void awaitInProgress(List<TestNode> side) {
        Awaitility.await("a change is in progress").atMost(TIMEOUT).untilAsserted(() -> {
            for (TestNode node : side) {
                JsonNode change = Operator.status(node).path("change");
                assertThat(change.isObject()).as("at %s: %s", node.id(), change).isTrue();
            }
        });
    }

    private void writeOnBothSides(List<TestNode> left, List<TestNode> right) {
        for (int i = 0; i < KEYS_PER_KIND; i++) {
            TestNode here = left.get(i % left.size());
            TestNode there = right.get(i % right.size());
            TestNode otherThere = right.get((i + 1) % right.size());
            replace(here, "left-" + i, "left");
            replace(there, "right-" + i, "right");
            replace(here, "both-" + i, "left");
            replace(there, "both-" + i, "right");
            expect("both-" + i, "left", "right");
            // The second write of one side replaces its first, but nothing that the other side wrote.
            String twice = "twice-" + i;
            String first = write(here, twice, "left 1", with(contexts.get(twice)));
            replace(there, twice, "right");
            write(left.get((i + 1) % left.size()), twice, "left 2", with(first));
            expect(twice, "left 2", "right");
            // One side creates siblings and merges them, while the other one writes the same key.
            String merged = "merged-" + i;
            write(there, merged, "right 1", with(contexts.get(merged)));
            write(otherThere, merged, "right 2", with(contexts.get(merged)));
            HttpResponse<String> both = Retries.untilAnswered(() -> there.get(path(merged) + "?r=2"));
            assertThat(Values.of(both)).containsExactlyInAnyOrder("right 1", "right 2");
            replace(here, merged, "left");
            write(there, merged, "right 3", with(context(both)));
            expect(merged, "left", "right 3");
            // New keys.
            write(here, "new-left-" + i, "left");
            expect("new-left-" + i, "left");
            write(there, "new-right-" + i, "right");
            expect("new-right-" + i, "right");
            write(here, "new-both-" + i, "left");
            write(there, "new-both-" + i, "right");
            expect("new-both-" + i, "left", "right");
        }
    }

    /** Writes as a client that has read the value from before the network partition. */
    private void replace(TestNode node, String key, String value) {
        write(node, key, value, with(contexts.get(key)));
        expect(key, value);
    }

    private void expect(String key, String... values) {
        expected.put(key, List.of(values));
    }

    private static String[] with(String context) {
        return new String[] {"Gramme-Context", context};
    }

    private static String path(String key) {
        return "/v1/kv/split/" + key;
    }

    private static String context(HttpResponse<String> response) {
        return response.headers().firstValue("Gramme-Context").orElseThrow();
    }

    /** Waits until each side sees the other one as down. */
    private static void awaitSplit(List<TestNode> left, List<TestNode> right) {
        Awaitility.await("each side sees the other one as down")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    for (TestNode here : left) {
                        right.forEach(there -> assertDown(here, there));
                    }
                    for (TestNode here : right) {
                        left.forEach(there -> assertDown(here, there));
                    }
                });
    }

    private static void assertDown(TestNode here, TestNode there) {
        assertThat(Members.liveness(here)).as("at %s", here.id()).containsEntry(there.id(), "down");
    }

    /** Writes as an ordinary client, which retries with the same idempotency key when too few nodes answer. */
    private String write(TestNode node, String key, String value, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of("Idempotency-Key", key + " " + value));
        HttpResponse<String> response =
                Retries.untilAnswered(() -> node.put(path(key), value, all.toArray(String[]::new)));
        assertThat(response.statusCode())
                .as("%s at %s: %s", key, node.id(), response.body())
                .isEqualTo(204);
        return context(response);
    }

    private void assertSiblings(TestCluster cluster, String query) {
        SoftAssertions softly = new SoftAssertions();
        expected.forEach((key, values) -> {
            for (TestNode node : cluster.nodes()) {
                softly.assertThat(Values.of(Retries.untilAnswered(() -> node.get(path(key) + query))))
                        .as("%s at %s with %s", key, node.id(), query)
                        .containsExactlyInAnyOrderElementsOf(values);
            }
        });
        softly.assertAll();
    }

    /** Waits until all owners hold the same dots. Read repair runs after the response, so this takes a moment. */
    private void assertOwnersAgree(TestCluster cluster) {
        for (String key : expected.keySet()) {
            Awaitility.await("the owners of " + key + " agree")
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                    .untilAsserted(() -> assertOwnersAgree(cluster.node(1), key));
        }
    }

    private void assertOwnersAgree(TestNode asked, String key) {
        JsonNode explained = Values.json(asked.get("/v1/explain/split/" + key).body());
        List<SortedSet<String>> held = new ArrayList<>();
        for (JsonNode replica : explained.path("replicas")) {
            if (replica.path("owner").asBoolean()) {
                SortedSet<String> dots = new TreeSet<>();
                replica.path("siblings")
                        .forEach(sibling -> dots.add(sibling.path("dot").asText()));
                held.add(dots);
            }
        }
        assertThat(held).as(explained.toPrettyString()).hasSize(3);
        assertThat(Set.copyOf(held)).as(explained.toPrettyString()).hasSize(1);
        assertThat(held.get(0)).as(key).hasSameSizeAs(expected.get(key));
    }
}
