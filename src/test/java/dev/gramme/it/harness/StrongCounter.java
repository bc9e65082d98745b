package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.Workloads;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Clients that raise one counter of a strong bucket at all nodes: half of them by {@code PATCH}, the others by a read
 * and a {@code PUT} with {@code If-Match}. A client repeats a request at the next node until it knows the result.
 */
public final class StrongCounter implements AutoCloseable {
    public static final String KEY = "accounts/counter";

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final RetryingClient CLIENT =
            RetryingClient.within(TIMEOUT, ANSWER_TIMEOUT).overHttp2();
    /** The pause of a client between increments. */
    private static final Duration GAP = Duration.ofMillis(400);

    private final List<TestNode> nodes;
    private final Workloads runner = new Workloads(0);
    private final AtomicInteger patches = new AtomicInteger();
    private final AtomicInteger puts = new AtomicInteger();

    public StrongCounter(List<TestNode> nodes, int clientCount) {
        this.nodes = nodes;
        assertThat(decided(0, "first", request -> request.PUT(HttpRequest.BodyPublishers.ofString("{\"n\":0}")))
                        .statusCode())
                .isEqualTo(204);
        IntStream.range(0, clientCount)
                .forEach(client -> runner.startClient("client " + client, GAP::toNanos, step -> raise(client, step)));
    }

    private void raise(int client, int step) {
        if (client % 2 == 0) {
            patch(client + step, client + "-" + step);
        } else {
            readAndPut(client + step, client + "-" + step);
        }
    }

    private void patch(int turn, String name) {
        HttpResponse<String> answer = decided(
                turn,
                name,
                request -> request.method("PATCH", HttpRequest.BodyPublishers.ofString("{\"increment\":{\"/n\":1}}")));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(204);
        patches.incrementAndGet();
    }

    private void readAndPut(int turn, String name) {
        int acknowledged = raised();
        HttpResponse<String> read = Values.ok(decided(turn, name, HttpRequest.Builder::GET));
        int seen = Values.json(read.body()).path("n").asInt();
        assertThat(seen).as("a read after %d increments", acknowledged).isGreaterThanOrEqualTo(acknowledged);
        HttpResponse<String> answer = decided(
                turn + 1,
                name,
                request -> request.header(
                                "If-Match", read.headers().firstValue("ETag").orElseThrow())
                        .PUT(HttpRequest.BodyPublishers.ofString("{\"n\":" + (seen + 1) + "}")));
        assertThat(answer.statusCode()).as(answer.body()).isIn(204, 412);
        puts.addAndGet(answer.statusCode() == 204 ? 1 : 0);
    }

    /** Sends a request to one node after the other until an answer says whether it was done. */
    private HttpResponse<String> decided(int turn, String name, UnaryOperator<HttpRequest.Builder> request) {
        return CLIENT.send(
                RetryingClient.inTurn(nodes, turn),
                "/v1/kv/" + KEY,
                builder -> request.apply(
                        builder.header("Content-Type", "application/json").header("Idempotency-Key", name)));
    }

    private int raised() {
        return patches.get() + puts.get();
    }

    /** Waits until both kinds of clients have raised the counter again. */
    public void awaitProgress() {
        int patchesBefore = patches.get();
        int putsBefore = puts.get();
        Awaitility.await("the counter rises")
                .atMost(TIMEOUT)
                .until(() -> runner.hasFailed() || (patches.get() > patchesBefore + 30 && puts.get() > putsBefore + 2));
        assertThat(runner.wrong()).isEmpty();
    }

    /** Ends the load, and checks that every node shows each acknowledged increment once. */
    public void assertExact() {
        close();
        assertThat(runner.wrong()).isEmpty();
        for (int turn = 0; turn < nodes.size(); turn++) {
            assertThat(decided(turn, "last", HttpRequest.Builder::GET).body()).isEqualTo("{\"n\":" + raised() + "}");
        }
    }

    @Override
    public void close() {
        runner.close();
    }
}
