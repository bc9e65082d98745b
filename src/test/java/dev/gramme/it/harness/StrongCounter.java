package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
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
    /** The pause of a client after each increment. */
    private static final Duration GAP = Duration.ofMillis(400);

    private final List<TestNode> nodes;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger patches = new AtomicInteger();
    private final AtomicInteger puts = new AtomicInteger();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    public StrongCounter(List<TestNode> nodes, int clientCount) {
        this.nodes = nodes;
        assertThat(decided(0, "first", request -> request.PUT(HttpRequest.BodyPublishers.ofString("{\"n\":0}")))
                        .statusCode())
                .isEqualTo(204);
        IntStream.range(0, clientCount).forEach(client -> clients.execute(() -> run(client)));
    }

    private void run(int client) {
        try {
            for (int i = 0; !isOver; i++) {
                if (client % 2 == 0) {
                    patch(client + i, client + "-" + i);
                } else {
                    readAndPut(client + i, client + "-" + i);
                }
                LockSupport.parkNanos(GAP.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            wrong.add("client " + client + ": " + e);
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
        HttpResponse<String> read = decided(turn, name, HttpRequest.Builder::GET);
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
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String last = "";
        for (int attempt = 1; System.nanoTime() < deadline; attempt++) {
            List<TestNode> known = List.copyOf(nodes);
            try {
                HttpResponse<String> answer = known.get((turn + attempt) % known.size())
                        .send(
                                "/v1/kv/" + KEY,
                                builder -> request.apply(builder.timeout(ANSWER_TIMEOUT)
                                        .header("Content-Type", "application/json")
                                        .header("Idempotency-Key", name)));
                if (answer.statusCode() < 500) {
                    return answer;
                }
                last = answer.body();
            } catch (UncheckedIOException e) {
                last = e.toString();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Retries.pauseMillis(attempt)));
        }
        throw new AssertionError("gave up on " + name + ": " + last);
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
                .until(() -> !wrong.isEmpty() || (patches.get() > patchesBefore + 30 && puts.get() > putsBefore + 2));
        assertThat(wrong).isEmpty();
    }

    /** Ends the load, and checks that every node shows each acknowledged increment once. */
    public void assertExact() {
        close();
        assertThat(wrong).isEmpty();
        for (int turn = 0; turn < nodes.size(); turn++) {
            assertThat(decided(turn, "last", HttpRequest.Builder::GET).body()).isEqualTo("{\"n\":" + raised() + "}");
        }
    }

    @Override
    public void close() {
        isOver = true;
        clients.close();
    }
}
