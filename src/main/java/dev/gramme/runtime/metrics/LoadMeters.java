package dev.gramme.runtime.metrics;

import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.message.cluster.NodeLoad.RequestCount;
import dev.gramme.runtime.failures.OperationTally;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Builds this node's {@link NodeLoad}. The figures are read back from the Micrometer registry, so they agree with
 * {@code /q/metrics}.
 */
@Singleton
public final class LoadMeters {
    /** The operations on single keys. */
    private static final Set<String> OPERATIONS = Set.of("get", "head", "put", "post", "delete", "patch", "renew");

    private static final Set<String> ALSO_TIMED = Set.of("batch", "transaction", "dynamodb");

    private final OperationTally operations;
    private final MeterRegistry registry;
    private volatile double cpuWaitShare;

    public LoadMeters(MeterRegistry registry) {
        this.registry = registry;
        this.operations = new OperationTally(registry);
    }

    /** Asks the file system too, so an event loop must not call it. */
    public NodeLoad read(Path dataDirectory) {
        SortedMap<Long, Long> counts = new TreeMap<>();
        long all = 0;
        for (Timer timer : registry.find("gramme.request").timers()) {
            if (OPERATIONS.contains(timer.getId().getTag("operation"))) {
                HistogramSnapshot snapshot = timer.takeSnapshot();
                for (CountAtBucket bucket : snapshot.histogramCounts()) {
                    counts.merge((long) bucket.bucket(TimeUnit.MICROSECONDS), (long) bucket.count(), Long::sum);
                }
                all += snapshot.count();
            }
        }
        List<RequestCount> requests = counts.entrySet().stream()
                .map(count -> new RequestCount(count.getKey(), count.getValue()))
                .toList();
        DiskSpace disk = DiskSpace.of(dataDirectory);
        return new NodeLoad(
                System.currentTimeMillis(),
                requests,
                all,
                number("gramme.hints"),
                number("gramme.hints.bytes"),
                number("gramme.repair.left"),
                // The incomplete partitions.
                number("gramme.partitions.lacking"),
                number("gramme.background.bytes.per.second"),
                number("gramme.background.bytes"),
                number("gramme.repair.keys.here") + number("gramme.repair.keys.there"),
                disk.freeBytes(),
                disk.sizeBytes());
    }

    /** The history measures it, which is too costly to do twice. */
    public void setCpuWaitShare(double share) {
        cpuWaitShare = share;
    }

    public double cpuWaitShare() {
        return cpuWaitShare;
    }

    public OperationTally operations() {
        return operations;
    }

    /** By milliseconds, how many reads, writes and batches took no longer. The last bound is infinite. */
    public NavigableMap<Double, Long> latencies() {
        NavigableMap<Double, Long> counts = new TreeMap<>();
        for (Timer timer : registry.find("gramme.request").timers()) {
            if (isTimed(timer) && timer.count() > 0) {
                // Read first, so that a request that ends meanwhile does not seem to lie beyond all bounds.
                counts.merge(Double.POSITIVE_INFINITY, timer.count(), Long::sum);
                for (CountAtBucket bucket : timer.takeSnapshot().histogramCounts()) {
                    counts.merge(bucket.bucket(TimeUnit.MILLISECONDS), (long) bucket.count(), Long::sum);
                }
            }
        }
        if (counts.size() > 1) {
            counts.merge(Double.POSITIVE_INFINITY, Collections.max(counts.values()), Math::max);
        }
        return counts;
    }

    public double totalMillis(String timer) {
        return registry.find(timer).timers().stream()
                .mapToDouble(each -> each.totalTime(TimeUnit.MILLISECONDS))
                .sum();
    }

    private static boolean isTimed(Meter meter) {
        String operation = meter.getId().getTag("operation");
        return OPERATIONS.contains(operation) || ALSO_TIMED.contains(operation);
    }

    /** Returns the sum of a gauge, a counter or a timer's count over all its other tags; 0 if it is not finite. */
    public long number(String name, String... tags) {
        double sum = registry.find(name).tags(tags).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
        return sum > 0 && sum < Long.MAX_VALUE ? (long) sum : 0;
    }
}
