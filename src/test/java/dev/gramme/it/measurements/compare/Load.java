package dev.gramme.it.measurements.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * One phase of requests for uniformly chosen keys.
 *
 * <p>Without a rate, each client sends its next request as soon as it has a response, which measures throughput. With
 * a rate, requests are due at fixed times, and latency counts from the due time. A stall then shows in all requests
 * that it delays, and not only in those that were in flight (coordinated omission).
 */
final class Load {
    /** The clients connect, and queues reach their usual length. */
    private static final Duration LEAD_IN = Duration.ofSeconds(3);
    /** A store that is this far behind the rate will not catch up. */
    private static final Duration MAX_LAG = Duration.ofSeconds(10);

    /**
     * The figures of a phase. Latencies are in nanoseconds.
     *
     * @param drift the throughput of the second half over that of the first; far from 1, the store was not steady
     * @param cpuMicros the CPU time of all nodes for one request
     */
    record Result(
            double perSecond,
            double drift,
            double cpuMicros,
            Histogram reads,
            Histogram writes,
            long failures,
            double stealPercent) {}

    private final Store store;
    private final int keys;
    private final double readShare;
    private final int perSecond;
    private final long startNanos = System.nanoTime();
    private final long fromNanos = startNanos + LEAD_IN.toNanos();
    private final long endNanos;

    private final AtomicLong nextRequest = new AtomicLong();
    private final AtomicLong responses = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Histogram reads = new ConcurrentHistogram(Duration.ofHours(1).toNanos(), 3);
    private final Histogram writes = new ConcurrentHistogram(reads);

    /** @param perSecond 0 for as many as the store can take */
    Load(Store store, int keys, double readShare, int perSecond, Duration time) {
        this.store = store;
        this.keys = keys;
        this.readShare = readShare;
        this.perSecond = perSecond;
        this.endNanos = fromNanos + time.toNanos();
    }

    Result run(Nodes nodes) throws IOException, InterruptedException {
        Clients clients = new Clients(store, this::sendUntilEnd);
        waitUntil(fromNanos);
        MachineTime machineBefore = MachineTime.now();
        Duration cpuBefore = nodes.cpuTime();
        long before = responses.get();
        waitUntil(fromNanos + (endNanos - fromNanos) / 2);
        long firstHalf = responses.get() - before;
        waitUntil(endNanos);
        double all = responses.get() - before;
        double cpuMicros = nodes.cpuTime().minus(cpuBefore).toNanos() / 1e3 / all;
        double steal = MachineTime.now().stealPercentSince(machineBefore);
        clients.join();
        double rate = all * 1e9 / (endNanos - fromNanos);
        return new Result(rate, (all - firstHalf) / firstHalf, cpuMicros, reads, writes, failures.get(), steal);
    }

    private void sendUntilEnd(Clients.Connection connection) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (long dueNanos = nextDue(); dueNanos < endNanos; dueNanos = nextDue()) {
            waitUntil(dueNanos);
            boolean isRead = random.nextDouble() < readShare;
            boolean isTooLate = System.nanoTime() - dueNanos > MAX_LAG.toNanos();
            if (isTooLate || !connection.send(isRead, random.nextInt(keys))) {
                failures.incrementAndGet();
                continue;
            }
            responses.incrementAndGet();
            if (dueNanos >= fromNanos) {
                (isRead ? reads : writes).recordValue(System.nanoTime() - dueNanos);
            }
        }
    }

    private long nextDue() {
        return perSecond == 0
                ? System.nanoTime()
                : startNanos + nextRequest.getAndIncrement() * 1_000_000_000L / perSecond;
    }

    private static void waitUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
