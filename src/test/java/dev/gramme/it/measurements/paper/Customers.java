package dev.gramme.it.measurements.paper;

import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.RetryingClient;
import dev.gramme.it.harness.clients.RetryingClient.Attempt;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Customers of a shop. Each one reads a cart, merges its siblings, and writes it back with one more item. They come at
 * random times, and don't wait for each other. Now and then a program changes the same cart at the same time.
 */
final class Customers implements AutoCloseable {
    static final int CARTS = 1_000;
    /** One visit in so many is of a program that sends two changes at once. */
    static final int PROGRAMS = 500;

    static final int MOST_VERSIONS = 8;

    private static final int MAX_ITEMS = 20;

    private static final RetryingClient CLIENT = RetryingClient.upTo(Retries.MAX_ATTEMPTS, Duration.ofSeconds(3));

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Function<String, TestNode> nodes;
    private final Random random = new Random(1);
    private final AtomicInteger visits = new AtomicInteger();
    private final AtomicLongArray versions = new AtomicLongArray(MOST_VERSIONS + 1);

    /** @param nodes returns the node that a customer asks for a cart */
    Customers(Function<String, TestNode> nodes) {
        this.nodes = nodes;
    }

    static Customers ofAnyNode(TestCluster cluster) {
        List<TestNode> nodes = cluster.nodes();
        return new Customers(cart -> nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())));
    }

    static String cart(int number) {
        return "carts/c" + number;
    }

    /** Lets customers come for some time, and waits for the last of them. Latency counts from when they came. */
    void come(LoadPeriod period, double perSecond, Duration time) {
        AtomicInteger inFlight = new AtomicInteger();
        long due = System.nanoTime();
        long end = due + time.toNanos();
        while (due < end) {
            LockSupport.parkNanos(due - System.nanoTime());
            long came = due;
            String cart = cart(random.nextInt(CARTS));
            for (int i = random.nextInt(PROGRAMS) == 0 ? 2 : 1; i > 0; i--) {
                inFlight.incrementAndGet();
                threads.execute(() -> {
                    visit(cart, came, period);
                    inFlight.decrementAndGet();
                });
            }
            due += (long) (-Math.log(1 - random.nextDouble()) * TimeUnit.SECONDS.toNanos(1) / perSecond);
        }
        while (inFlight.get() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        period.end();
    }

    /** Returns how many reads have found this number of versions. */
    long found(int number) {
        return versions.get(number);
    }

    /** Forgets what reads have found. */
    void startAnew() {
        for (int i = 0; i < versions.length(); i++) {
            versions.set(i, 0);
        }
    }

    private void visit(String cart, long came, LoadPeriod period) {
        String item = "item" + visits.incrementAndGet();
        HttpResponse<String> read = succeed(cart, HttpRequest.Builder::GET, period);
        period.get(Duration.ofNanos(System.nanoTime() - came));
        TreeSet<String> items = new TreeSet<>();
        for (String version : Values.of(read)) {
            items.addAll(List.of(version.split(",")));
        }
        if (read.statusCode() != 404) {
            versions.incrementAndGet(Math.min(MOST_VERSIONS, Values.of(read).size()));
        }
        while (items.size() >= MAX_ITEMS) {
            items.pollFirst();
        }
        items.add(item);
        long began = System.nanoTime();
        succeed(
                cart,
                request -> {
                    request.header("Idempotency-Key", item)
                            .PUT(HttpRequest.BodyPublishers.ofString(String.join(",", items)));
                    read.headers()
                            .firstValue("Gramme-Context")
                            .ifPresent(context -> request.header("Gramme-Context", context));
                    return request;
                },
                period);
        period.put(Duration.ofNanos(System.nanoTime() - began));
    }

    /** Returns the first answer that needs no retry. */
    private HttpResponse<String> succeed(String cart, UnaryOperator<HttpRequest.Builder> request, LoadPeriod period) {
        Attempt last = CLIENT.sendUntil(retries -> nodes.apply(cart), "/v1/kv/" + cart, request, attempt -> {
            if (!attempt.isFinal()) {
                period.repeat(attempt.retries(), attempt.reason());
            }
            return attempt.isFinal();
        });
        return last.finalResponse();
    }

    @Override
    public void close() {
        threads.close();
    }
}
