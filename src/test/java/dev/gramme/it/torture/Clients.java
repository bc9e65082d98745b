package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.RetryingClient.Attempt;
import dev.gramme.it.torture.history.Circumstances;
import dev.gramme.it.torture.history.Journal;
import dev.gramme.model.ring.NodeId;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/**
 * Sends the requests of a campaign's workloads, and counts them. A client asks any node, also one that is down, and
 * repeats a request that was not served at the next node.
 */
final class Clients {
    static final String STRICT = "quorum=strict";

    /** Short, so that clients repeat elsewhere what a paused node will still carry out. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_ATTEMPTS = 5;
    private static final long PAUSE_MILLIS = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final RetryingClient IMPATIENT =
            RetryingClient.upTo(MAX_ATTEMPTS, ANSWER_TIMEOUT).withBackoff(failures -> failures * PAUSE_MILLIS);
    private static final RetryingClient INSISTENT =
            RetryingClient.within(TIMEOUT, ANSWER_TIMEOUT).withBackoff(failures -> Retries.pauseMillis(failures + 4));

    private final TestCluster cluster;
    private final Circumstances circumstances;
    private final Service service;
    private final Journal journal = new Journal();

    Clients(TestCluster cluster, Circumstances circumstances, Service service) {
        this.cluster = cluster;
        this.circumstances = circumstances;
        this.service = service;
    }

    Journal journal() {
        return journal;
    }

    long nowNanos() {
        return circumstances.nowNanos();
    }

    /** Sets a bucket's conflict policy, and waits until all nodes know it. */
    void setPolicy(String bucket, String policy) {
        String path = "/v1/buckets/" + bucket;
        insist(path, request -> withJson(request, "PUT", "{\"conflictPolicy\":\"" + policy + "\"}"));
        awaitEverywhere(path, "\"conflictPolicy\":\"" + policy + "\"");
    }

    /** Waits until the answers of all nodes contain the text. */
    void awaitEverywhere(String path, String text) {
        Awaitility.await("all nodes show " + text + " at " + path)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.nodes())
                        .allMatch(node -> node.get(path).body().contains(text)));
    }

    static HttpRequest.Builder withJson(HttpRequest.Builder request, String method, String json) {
        return request.header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
    }

    /**
     * Sends a request until it is served, or the client gives up.
     *
     * @return the answers to all attempts
     * @throws AssertionError for an answer that no fault explains
     */
    List<Answer> send(String path, UnaryOperator<HttpRequest.Builder> details) {
        return send(path, details, List::of);
    }

    /** @param parts splits an answer into those that must all be served */
    List<Answer> send(String path, UnaryOperator<HttpRequest.Builder> details, Function<Answer, List<Answer>> parts) {
        // The cursor of a listing stands for its query, which is strict.
        return send(path, path.contains(STRICT) || path.contains("cursor="), details, parts);
    }

    /** @param strict whether the request counts as one that needs a majority of its owners */
    List<Answer> send(
            String path,
            boolean strict,
            UnaryOperator<HttpRequest.Builder> details,
            Function<Answer, List<Answer>> parts) {
        List<Answer> answers = new ArrayList<>();
        AtomicBoolean isServed = new AtomicBoolean();
        IMPATIENT.sendUntil(anyNode(), path, details, attempt -> {
            Answer answer = answerOf(attempt);
            answers.add(answer);
            List<Answer> failed = parts.apply(answer).stream()
                    .filter(part -> !part.isServed())
                    .toList();
            failed.forEach(part -> assertExcused(path, part));
            failed.stream().limit(1).forEach(part -> service.recordFailure(path, part));
            isServed.set(failed.isEmpty());
            return isServed.get();
        });
        service.recordRequest(strict, isServed.get(), answers.getFirst().beganNanos(), nowNanos());
        return answers;
    }

    /** Reads once at any node, and does not count that. */
    Answer ask(String path) {
        Answer answer = answerOf(IMPATIENT.sendUntil(anyNode(), path, HttpRequest.Builder::GET, attempt -> true));
        if (!answer.isServed()) {
            assertExcused(path, answer);
        }
        return answer;
    }

    /** Sends a request until it is served, and does not count it. */
    Answer insist(String path, UnaryOperator<HttpRequest.Builder> details) {
        return insist(anyNode(), path, details);
    }

    /** Reads at a node that need not be one of the cluster, until it answers. */
    Answer insist(TestNode node, String path) {
        return insist(retries -> node, path, HttpRequest.Builder::GET);
    }

    private Answer insist(IntFunction<TestNode> nodes, String path, UnaryOperator<HttpRequest.Builder> details) {
        Answer last = answerOf(INSISTENT.sendUntil(nodes, path, details, attempt -> {
            Answer answer = answerOf(attempt);
            return answer.isServed() || !answer.isExcused();
        }));
        assertThat(last.isServed()).as("gave up on %s: %s", path, last).isTrue();
        return last;
    }

    private static void assertExcused(String path, Answer answer) {
        if (!answer.isExcused()) {
            throw new AssertionError("no fault explains the answer to " + path + ": " + answer);
        }
    }

    private IntFunction<TestNode> anyNode() {
        return RetryingClient.inTurn(
                cluster.nodes(), ThreadLocalRandom.current().nextInt(1 << 16));
    }

    private Answer answerOf(Attempt attempt) {
        NodeId asked = new NodeId(attempt.node().id());
        long beganNanos = circumstances.sinceBeginning(attempt.beganNanos());
        long endedNanos = circumstances.sinceBeginning(attempt.endedNanos());
        HttpResponse<String> response = attempt.response();
        return response == null
                ? new Answer(asked, beganNanos, endedNanos, 0, attempt.reason(), "", "")
                : Answer.of(asked, beganNanos, endedNanos, response);
    }
}
