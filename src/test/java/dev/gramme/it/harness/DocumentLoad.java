package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.RetryingClient.Attempt;
import dev.gramme.it.harness.clients.Workloads;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Clients that increment one counter and fill one cart at all nodes of a cluster. A client without an answer repeats
 * its change at the next node, so several nodes may carry out the same change.
 */
public final class DocumentLoad implements AutoCloseable {
    private static final int CHANGES_PER_ELEMENT = 10;

    /** Short, so that clients soon repeat elsewhere what they have sent to a paused node. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private static final RetryingClient CLIENT =
            RetryingClient.within(Duration.ofSeconds(55), ANSWER_TIMEOUT).overHttp2();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public static final String COUNTER = "shop/visits";
    private static final String CART = "shop/cart";

    private final List<TestNode> nodes;
    private final Workloads runner = new Workloads(0);
    private final AtomicInteger increments = new AtomicInteger();
    private final Queue<String> elements = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

    private DocumentLoad(List<TestNode> nodes) {
        this.nodes = nodes;
    }

    /** @param gap the pause of each client between changes */
    public static DocumentLoad start(TestCluster cluster, int clients, Duration gap) {
        mergeDocuments(cluster);
        DocumentLoad load = new DocumentLoad(cluster.nodes());
        for (int i = 0; i < clients; i++) {
            int client = i;
            load.runner.startClient("client " + client, gap::toNanos, step -> load.change(client, step));
        }
        return load;
    }

    private static void mergeDocuments(TestCluster cluster) {
        HttpResponse<String> set = cluster.node(1)
                .put("/v1/buckets/shop", "{\"conflictPolicy\":\"merge\"}", "Content-Type", "application/json");
        assertThat(set.statusCode()).as(set.body()).isEqualTo(200);
        Awaitility.await("all nodes merge documents").atMost(TIMEOUT).untilAsserted(() -> {
            for (TestNode node : cluster.nodes()) {
                assertThat(node.get("/v1/buckets/shop").body()).contains("\"merge\"");
            }
        });
    }

    /** Waits until each of the nodes has acknowledged some more changes. */
    public void awaitAcknowledged(List<TestNode> some, int more) {
        await("more acknowledged changes", some, acknowledged, more);
    }

    /** Waits until clients have given up on some changes that the paused node will find when it wakes up. */
    public void awaitUnanswered(TestNode paused, int more) {
        await("requests without an answer", List.of(paused), unanswered, more);
    }

    private void await(String what, List<TestNode> some, Map<String, Integer> byNode, int more) {
        Map<String, Integer> before = Map.copyOf(byNode);
        Awaitility.await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> runner.hasFailed()
                        || some.stream()
                                .map(TestNode::id)
                                .allMatch(id -> byNode.getOrDefault(id, 0) >= before.getOrDefault(id, 0) + more));
    }

    /** Returns the changes that no retry cleared. The load stops at the first of them. */
    public Queue<String> wrong() {
        return runner.wrong();
    }

    /** Ends the load, and waits for its last changes. */
    @Override
    public void close() {
        runner.close();
    }

    private void change(int client, int step) {
        String name = client + "-" + step;
        patch(client + step, COUNTER, "{\"increment\":{\"/visits\":1}}", name);
        increments.incrementAndGet();
        if (step % CHANGES_PER_ELEMENT == 0) {
            patch(client + step, CART, "{\"add\":{\"/items\":[\"" + name + "\"]}}", name);
            elements.add(name);
        }
    }

    /** Sends a change to one node after the other until one acknowledges it. */
    private void patch(int turn, String path, String change, String idempotencyKey) {
        Attempt last = CLIENT.sendUntil(
                RetryingClient.inTurn(nodes, turn),
                "/v1/kv/" + path,
                request -> request.header("Content-Type", "application/json")
                        .header("Idempotency-Key", idempotencyKey)
                        .method("PATCH", HttpRequest.BodyPublishers.ofString(change)),
                attempt -> {
                    unanswered.merge(attempt.node().id(), attempt.response() == null ? 1 : 0, Integer::sum);
                    return attempt.isFinal();
                });
        assertThat(last.finalResponse().statusCode())
                .as("%s, %s", idempotencyKey, last)
                .isEqualTo(204);
        acknowledged.merge(last.node().id(), 1, Integer::sum);
    }

    /** Checks that the node shows each acknowledged change once. To be called after the load has ended. */
    public void assertEachChangeOnce(TestNode node) {
        assertThat(read(node, COUNTER).path("visits").asInt())
                .as("visits at %s", node.id())
                .isEqualTo(increments.get());
        assertThat(read(node, CART).path("items").valueStream().map(JsonNode::asText))
                .as("items at %s", node.id())
                .containsExactlyInAnyOrderElementsOf(elements);
    }

    private static JsonNode read(TestNode node, String path) {
        HttpResponse<String> read = Retries.untilAnswered(() -> node.get("/v1/kv/" + path + "?quorum=strict"));
        assertThat(read.statusCode()).as("at %s: %s", node.id(), read.body()).isEqualTo(200);
        return Values.json(read.body());
    }
}
