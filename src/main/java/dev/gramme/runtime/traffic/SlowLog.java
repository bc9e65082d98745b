package dev.gramme.runtime.traffic;

import dev.gramme.api.cluster.Top;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.Wait;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest slow requests of this node's clients, with their waits, in a ring buffer. Thread-safe without a
 * lock, which would be contended when all requests are slow.
 */
final class SlowLog {
    static final int ENTRIES = 50;
    static final long KEPT_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** @param waits the longest first; not empty */
    record Entry(
            long atMillis,
            String operation,
            Target target,
            int status,
            long nanos,
            List<RequestTrace.Waited> waits,
            @Nullable String traceId) {}

    private final long thresholdNanos;
    private final AtomicReferenceArray<Entry> ring = new AtomicReferenceArray<>(ENTRIES);
    private final AtomicLong added = new AtomicLong();
    private final Counter[] byLongestWait;

    SlowLog(Duration threshold, MeterRegistry registry) {
        this.thresholdNanos = threshold.toNanos();
        this.byLongestWait = Stream.of(Wait.Kind.values())
                .map(kind -> Counter.builder("gramme.slow.requests")
                        .description("Requests that took longer than --slow-request, by their longest wait")
                        .tag("wait", kind.text())
                        .register(registry))
                .toArray(Counter[]::new);
    }

    boolean isSlow(long nanos) {
        return nanos >= thresholdNanos;
    }

    void add(Entry entry) {
        ring.set((int) (added.getAndIncrement() % ENTRIES), entry);
        byLongestWait[entry.waits.getFirst().cause().kind().ordinal()].increment();
    }

    /** Returns the entries in no particular order. */
    List<Top.SlowRequest> report(NodeId self, Catalogue buckets, long nowMillis) {
        return IntStream.range(0, ENTRIES)
                .mapToObj(ring::get)
                .filter(entry -> entry != null && nowMillis - entry.atMillis < KEPT_MILLIS)
                .map(entry -> new Top.SlowRequest(
                        entry.atMillis,
                        self.name(),
                        entry.operation,
                        entry.target.name(buckets),
                        entry.status,
                        millis(entry.nanos),
                        entry.waits.stream().map(SlowLog::json).toList(),
                        entry.traceId))
                .toList();
    }

    private static Top.Waited json(RequestTrace.Waited waited) {
        Wait cause = waited.cause();
        return new Top.Waited(
                cause.kind().text(), cause.nodes().stream().map(NodeId::name).toList(), millis(waited.nanos()));
    }

    private static double millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos) / 1e3;
    }
}
