package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** Changes the ring over REST, as people and orchestrators do. */
public final class Operator {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Operator() {}

    /** Stages a change, and returns the plan of all staged changes. */
    static JsonNode stage(TestNode at, String command, String json) {
        HttpResponse<String> answer = at.post("/v1/cluster/" + command, json);
        assertThat(answer.statusCode())
                .as("%s %s: %s", command, json, answer.body())
                .isEqualTo(200);
        return Values.json(answer.body());
    }

    public static JsonNode leave(TestNode at, String node) {
        return stage(at, "leave", "{\"node\":\"" + node + "\"}");
    }

    public static JsonNode evict(TestNode at, String node) {
        return stage(at, "evict", "{\"node\":\"" + node + "\"}");
    }

    public static JsonNode removeByForce(TestNode at, String node) {
        return stage(at, "remove", "{\"node\":\"" + node + "\",\"force\":true}");
    }

    public static JsonNode replace(TestNode at, String old, String successor) {
        return stage(at, "replace", "{\"old\":\"" + old + "\",\"new\":\"" + successor + "\"}");
    }

    public static JsonNode weight(TestNode at, String node, int weight) {
        return stage(at, "weight", "{\"node\":\"" + node + "\",\"weight\":" + weight + "}");
    }

    /** Commits a plan. */
    public static void commit(TestNode at, JsonNode plan) {
        HttpResponse<String> answer =
                at.post("/v1/cluster/commit", "{\"plan\":\"" + plan.path("plan").asText() + "\"}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /** Stages a change and commits it. Tries again while that is refused, as when a busy member seems to be down. */
    public static void insist(TestNode at, Function<TestNode, JsonNode> change) {
        AtomicBoolean isStaged = new AtomicBoolean();
        Awaitility.await("the change is committed").atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode plan =
                    isStaged.get() ? Values.json(at.get("/v1/cluster/plan").body()) : change.apply(at);
            isStaged.set(true);
            commit(at, plan);
        });
    }

    /**
     * Waits until exactly these nodes ask to join, and commits the plan. If the plan is stale by then, tries again with
     * a new one.
     */
    public static JsonNode commitJoins(TestNode at, String... joining) {
        AtomicReference<JsonNode> committed = new AtomicReference<>();
        Awaitility.await("a plan with " + List.of(joining)).atMost(TIMEOUT).until(() -> {
            HttpResponse<String> plan = at.get("/v1/cluster/plan");
            if (plan.statusCode() != 200 || !changes(plan).equals(Set.of(joining))) {
                return false;
            }
            JsonNode shown = Values.json(plan.body());
            committed.set(shown);
            return at.post(
                                    "/v1/cluster/commit",
                                    "{\"plan\":\"" + shown.path("plan").asText() + "\"}")
                            .statusCode()
                    == 200;
        });
        return committed.get();
    }

    private static Set<String> changes(HttpResponse<String> plan) {
        Set<String> nodes = new TreeSet<>();
        Values.json(plan.body())
                .path("changes")
                .forEach(change -> nodes.add(change.path("node").asText()));
        return nodes;
    }

    /** Waits until all nodes use the same ring of this version and no change is in progress. */
    public static void awaitSettled(List<TestNode> nodes, long version) {
        Awaitility.await("ring " + version + " is settled")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    Set<String> rings = new TreeSet<>();
                    for (TestNode node : nodes) {
                        JsonNode status = status(node);
                        assertThat(status.path("change").isNull()
                                        || status.path("change").isMissingNode())
                                .as("a change is in progress: %s", status.toPrettyString())
                                .isTrue();
                        rings.add(status.path("ring").path("version").asLong() + " "
                                + status.path("ring").path("hash").asText());
                    }
                    assertThat(rings).hasSize(1);
                    assertThat(rings.iterator().next()).startsWith(version + " ");
                });
    }

    /** Waits until a node that has left says that it can be stopped. */
    public static void awaitNothingStored(TestNode left) {
        Awaitility.await(left.id() + " can be stopped")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(status(left).toString()).contains("it can be stopped"));
    }

    /** Lets a node check its whole disk, and waits until it has. */
    public static void scrub(TestNode node) {
        HttpResponse<String> begun = node.post("/v1/cluster/scrub", "");
        assertThat(begun.statusCode()).as(begun.body()).isBetween(200, 202);
        Awaitility.await("the scrub of " + node.id() + " has ended")
                .atMost(TIMEOUT)
                .until(() -> Values.json(node.get("/v1/cluster/scrub").body())
                                .path("left")
                                .asInt(-1)
                        == 0);
    }

    /** Returns the version and the hash of the settled ring that {@code node} knows. */
    public static String ring(TestNode node) {
        JsonNode ring = status(node).path("ring");
        return ring.path("version").asText() + " " + ring.path("hash").asText();
    }

    public static JsonNode status(TestNode node) {
        HttpResponse<String> answer = node.get("/v1/cluster/status");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return Values.json(answer.body());
    }

    /** Summarizes a plan in one line. */
    public static String summary(String what, JsonNode plan) {
        return "%s: %d moves (minimum %d), about %d bytes%n"
                .formatted(
                        what,
                        plan.path("moves").asInt(),
                        plan.path("leastMoves").asInt(),
                        plan.path("bytesToMove").asLong());
    }
}
