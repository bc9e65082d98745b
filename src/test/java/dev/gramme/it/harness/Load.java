package dev.gramme.it.harness;

import dev.gramme.it.harness.clients.Workloads;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Clients that write and read at a fixed rate. Each client uses its own keys, one after another, so that the expected
 * value of a key is always known.
 *
 * <p>Latency counts from when a request was due, even if the previous one was late. A failed request that may be
 * {@linkplain Retries retried} is sent to the next node, a write with the same idempotency key.
 */
public final class Load implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Workloads runner = new Workloads(0);
    private final List<TestNode> nodes;
    private final String query;
    private final List<LoadClient> clients = new ArrayList<>();
    private final List<LoadPeriod> periods = new ArrayList<>();
    /** Reads that missed the last acknowledged write. A sloppy quorum allows them, a strict one does not. */
    private final AtomicLong missed = new AtomicLong();

    private final AtomicLong withSiblings = new AtomicLong();
    private volatile boolean isAbandoned;
    private volatile LoadPeriod currentPeriod = new LoadPeriod("");

    private Load(List<TestNode> nodes, String query) {
        this.nodes = nodes;
        this.query = query;
    }

    /**
     * @param query the query of each request, such as {@code ?quorum=strict}
     * @param clients the number of clients, each with at most one request in flight
     * @param perSecond the rate of all clients together
     */
    public static Load start(TestCluster cluster, String query, int clients, int perSecond, String period) {
        Load load = new Load(cluster.nodes(), query);
        load.period(period);
        long gapNanos = TimeUnit.SECONDS.toNanos(clients) / perSecond;
        for (int i = 0; i < clients; i++) {
            LoadClient client = new LoadClient(load, i, gapNanos);
            load.clients.add(client);
            load.runner.startClient("client " + i, client::pauseNanos, step -> client.request());
        }
        return load;
    }

    /** Begins the next period of the measurement. */
    public LoadPeriod period(String name) {
        currentPeriod.end();
        LoadPeriod next = new LoadPeriod(name);
        periods.add(next);
        currentPeriod = next;
        return next;
    }

    /** Waits until the current period has this many requests. */
    public void awaitRequests(int enough) {
        LoadPeriod current = currentPeriod;
        Awaitility.await(enough + " requests")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> current.operations() >= enough || runner.hasFailed());
    }

    /** Returns wrong responses, and requests that no retry cleared. The load stops at the first of them. */
    public Queue<String> wrong() {
        return runner.wrong();
    }

    public String table() {
        StringBuilder table = new StringBuilder(LoadPeriod.header());
        periods.forEach(period -> table.append(period.row()));
        return table.append("reads that missed the last acknowledged write: ")
                .append(missed)
                .append("; reads with an older version as a sibling: ")
                .append(withSiblings)
                .append('\n')
                .toString();
    }

    /** Ends the load, and returns all keys with their expected values. */
    public List<AcknowledgedKey> stop() {
        runner.close();
        currentPeriod.end();
        List<AcknowledgedKey> all = new ArrayList<>();
        clients.forEach(client -> all.addAll(client.keys()));
        return all;
    }

    @Override
    public void close() {
        isAbandoned = true;
        runner.close();
    }

    // The following methods are for the clients.

    List<TestNode> nodes() {
        return nodes;
    }

    String query() {
        return query;
    }

    LoadPeriod currentPeriod() {
        return currentPeriod;
    }

    /** Checks the response to a read. */
    void read(AcknowledgedKey key, HttpResponse<String> answer) {
        switch (key.match(Values.of(answer))) {
            case EXACT -> {}
            case WITH_SIBLINGS -> withSiblings.incrementAndGet();
            case MISSING -> {
                missed.incrementAndGet();
                if (query.contains("strict")) {
                    throw new AssertionError(
                            answer.uri() + ": " + AcknowledgedKey.shortened(answer.body()) + " for " + key);
                }
            }
        }
    }

    /** Returns whether the test has ended without waiting for the requests in flight. */
    boolean isAbandoned() {
        return isAbandoned;
    }
}
