package dev.gramme.it.harness;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1))
            .build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<TestNode> nodes;
    private final String query;
    private final List<LoadClient> clients = new ArrayList<>();
    private final List<LoadPeriod> periods = new ArrayList<>();
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicLong missed = new AtomicLong();
    private final AtomicLong withSiblings = new AtomicLong();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch abandoned = new CountDownLatch(1);
    private volatile LoadPeriod currentPeriod = new LoadPeriod("");
    private volatile Consumer<HttpResponse<String>> witness = ignored -> {};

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
            load.threads.execute(client);
        }
        return load;
    }

    /** Sets an observer that receives every response, from many threads. */
    Load witness(Consumer<HttpResponse<String>> observer) {
        witness = observer;
        return this;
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
                .until(() -> current.operations() >= enough || !wrong.isEmpty());
    }

    /** Returns wrong responses, and requests that no retry cleared. The load stops at the first of them. */
    public Queue<String> wrong() {
        return wrong;
    }

    /**
     * Returns the number of reads that missed the last acknowledged write. A sloppy quorum allows them, a strict one
     * does not.
     */
    public long missed() {
        return missed.get();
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
        stopped.countDown();
        threads.close();
        currentPeriod.end();
        List<AcknowledgedKey> all = new ArrayList<>();
        clients.forEach(client -> all.addAll(client.keys()));
        return all;
    }

    @Override
    public void close() {
        stopped.countDown();
        abandoned.countDown();
        threads.close();
        http.close();
    }

    // The following methods are for the clients.

    HttpClient http() {
        return http;
    }

    List<TestNode> nodes() {
        return nodes;
    }

    String query() {
        return query;
    }

    LoadPeriod currentPeriod() {
        return currentPeriod;
    }

    void observed(HttpResponse<String> response) {
        witness.accept(response);
    }

    /** Checks the response to a read. */
    void read(AcknowledgedKey key, HttpResponse<String> answer) {
        switch (key.match(Values.of(answer))) {
            case EXACT -> {}
            case WITH_SIBLINGS -> withSiblings.incrementAndGet();
            case MISSING -> {
                missed.incrementAndGet();
                if (query.contains("strict")) {
                    wrong.add(answer.uri() + ": " + AcknowledgedKey.shortened(answer.body()) + " for " + key);
                }
            }
        }
    }

    /** Waits, and returns whether the load should end. */
    boolean pause(long nanos) throws InterruptedException {
        return stopped.await(nanos, TimeUnit.NANOSECONDS) || !wrong.isEmpty();
    }

    /** Waits before a retry, and returns whether to give up. */
    boolean pauseBeforeRepeat(long millis) throws InterruptedException {
        return abandoned.await(millis, TimeUnit.MILLISECONDS);
    }
}
