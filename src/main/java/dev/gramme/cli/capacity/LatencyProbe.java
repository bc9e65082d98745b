package dev.gramme.cli.capacity;

import dev.gramme.tools.rest.RestClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Sends puts and gets at a steady rate, as clients do during background work. A latency counts from when the request
 * was due. A refused request counts one second extra, the time after which a client would retry. It is not retried
 * here, because that would add to the load.
 */
final class LatencyProbe implements AutoCloseable {
    private static final int KEYS = 1_000;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final long REFUSED_MICROS = TimeUnit.SECONDS.toMicros(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(1);

    private final RestClient client;
    private final long intervalNanos;
    private final long startNanos = System.nanoTime();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final Histogram latencies = new Histogram(HIGHEST_MICROS, 3);
    private final AtomicLong requests = new AtomicLong();

    /** @param rate requests per second */
    LatencyProbe(RestClient client, int rate) {
        this.client = client;
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        clock.scheduleAtFixedRate(this::begin, 0, intervalNanos, TimeUnit.NANOSECONDS);
    }

    private void begin() {
        long number = requests.getAndIncrement();
        clients.execute(() -> request(number, startNanos + number * intervalNanos));
    }

    private void request(long number, long dueNanos) {
        long more = succeeds(number) ? 0 : REFUSED_MICROS;
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNanos) + more;
        synchronized (latencies) {
            latencies.recordValue(Math.min(micros, HIGHEST_MICROS));
        }
    }

    private boolean succeeds(long number) {
        String path = "/v1/kv/" + NumberedKeys.BUCKET + "/client-" + number / 2 % KEYS;
        HttpRequest.BodyPublisher value = HttpRequest.BodyPublishers.ofString("value " + number);
        try {
            int status = client.send(path, TIMEOUT, request -> number % 2 == 0 ? request.PUT(value) : request.GET())
                    .statusCode();
            return status < 500 && status != TOO_MANY_REQUESTS;
        } catch (RestClient.RequestFailedException noAnswer) {
            return false;
        }
    }

    /** Begins no more requests, waits for those in flight, and returns the 99th percentile of all. */
    long p99Micros() throws InterruptedException {
        clock.shutdownNow();
        clients.shutdown();
        // Requests that are still in flight then are few, and count when they are interrupted.
        if (!clients.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            close();
        }
        synchronized (latencies) {
            return latencies.getValueAtPercentile(99);
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
        clients.shutdownNow();
    }
}
