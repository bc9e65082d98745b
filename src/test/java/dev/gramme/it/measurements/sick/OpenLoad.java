package dev.gramme.it.measurements.sick;

import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Sends requests at fixed times, however slow the earlier ones are. A request's latency counts from its due time. */
final class OpenLoad implements AutoCloseable {
    private record Sample(Kind kind, double millis) {}

    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Requests requests;
    private final boolean usesClient;

    OpenLoad(Requests requests, boolean usesClient, int perSecond) {
        this.requests = requests;
        this.usesClient = usesClient;
        long gapNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        AtomicLong nextNanos = new AtomicLong();
        timer.scheduleAtFixedRate(
                () -> {
                    nextNanos.compareAndSet(0, System.nanoTime());
                    long dueNanos = Math.min(System.nanoTime(), nextNanos.get());
                    nextNanos.set(dueNanos + gapNanos);
                    threads.execute(() -> send(dueNanos));
                },
                0,
                gapNanos,
                TimeUnit.NANOSECONDS);
    }

    private void send(long dueNanos) {
        Kind drawn = Kind.draw(ThreadLocalRandom.current());
        // The client has no GetItem.
        Kind kind = usesClient && drawn == Kind.GET_ITEM ? Kind.GET : drawn;
        int key = ThreadLocalRandom.current().nextInt(Requests.KEYS);
        try {
            if (usesClient) {
                requests.throughClient(kind, key);
            } else {
                requests.overHttp(kind, key);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (failures.incrementAndGet() == 1) {
                System.out.println("the first failure, a " + kind.label + ": " + e);
            }
        }
        samples.add(new Sample(kind, (System.nanoTime() - dueNanos) / 1e6));
    }

    /** To be called after {@link #close}. */
    Row row(Sickness sickness, boolean isBefore, double messages) {
        Map<Kind, Row.Latency> latencies = new EnumMap<>(Kind.class);
        samples.stream()
                .collect(Collectors.groupingBy(Sample::kind))
                .forEach((kind, some) -> latencies.put(kind, latencyOf(some)));
        return new Row(
                sickness,
                usesClient,
                isBefore,
                latencyOf(samples),
                latencies,
                failures.get(),
                messages / samples.size());
    }

    private static Row.Latency latencyOf(Collection<Sample> samples) {
        return Row.Latency.of(
                samples.stream().mapToDouble(Sample::millis).sorted().toArray());
    }

    /** Waits for the requests in flight. */
    @Override
    public void close() {
        timer.close();
        threads.close();
    }
}
