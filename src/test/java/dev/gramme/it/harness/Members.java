package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Reads the state of the members from the nodes. */
public final class Members {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Members() {}

    private static Map<String, String> allUp(TestCluster cluster) {
        return cluster.nodes().stream().collect(Collectors.toMap(TestNode::id, node -> "up"));
    }

    /** Waits until all nodes of the cluster see each other as up. Other nodes that they have met do not matter. */
    public static void awaitAllUp(TestCluster cluster) {
        Awaitility.await("all nodes see each other as up")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    for (TestNode node : cluster.nodes()) {
                        assertThat(liveness(node)).as("at %s", node.id()).containsAllEntriesOf(allUp(cluster));
                    }
                });
    }

    /** Returns the state of each member as {@code node} sees it: up, suspect or down. */
    public static SortedMap<String, String> liveness(TestNode node) {
        SortedMap<String, String> liveness = new TreeMap<>();
        for (JsonNode member : members(node)) {
            liveness.put(member.path("id").asText(), member.path("liveness").asText());
        }
        return liveness;
    }

    /** Waits until all hints are delivered. */
    public static void awaitNoHints(TestCluster cluster) {
        Awaitility.await("all hints are delivered")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    for (TestNode node : cluster.nodes()) {
                        for (JsonNode member : members(node)) {
                            assertThat(member.path("hints").asLong())
                                    .as("%s at %s", member, node.id())
                                    .isZero();
                        }
                    }
                });
    }

    /** Waits until no node has incomplete partitions, so that strict reads are answered. */
    public static void awaitComplete(TestCluster cluster) {
        Awaitility.await("no partition is incomplete")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    for (TestNode node : cluster.nodes()) {
                        assertThat(incompletePartitions(node))
                                .as("at %s", node.id())
                                .isZero();
                    }
                });
    }

    /** Returns the number of incomplete partitions on {@code node}. */
    static int incompletePartitions(TestNode node) {
        return Values.json(node.get("/v1/cluster/status").body())
                .path("partitionsLacking")
                .asInt(-1);
    }

    private static JsonNode members(TestNode node) {
        return Values.json(node.get("/v1/cluster/members").body()).path("members");
    }

    /** Returns the partitions that {@code node} owns, according to its own ring. */
    public static SortedSet<Integer> owned(TestNode node) {
        SortedSet<Integer> owned = new TreeSet<>();
        int partition = 0;
        for (JsonNode owners : Values.json(node.get("/v1/cluster/ring").body()).path("owners")) {
            for (JsonNode owner : owners) {
                if (owner.asText().equals(node.id())) {
                    owned.add(partition);
                }
            }
            partition++;
        }
        return owned;
    }
}
