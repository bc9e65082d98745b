package dev.gramme.runtime.traffic;

import dev.gramme.api.cluster.Top;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This node's part of {@code gramme top}. Once a second it collects each data loop's {@link LoopTraffic} into a sliding
 * window, from which {@link #report} derives the rates of the busiest keys and buckets. It also owns the
 * {@link SlowLog}. Thread-safe.
 */
public final class NodeTraffic {
    /** More than the cluster shows, because a key may be hot in sum without being the hottest at any node. */
    private static final int REPORTED = 2 * ClusterTop.ROWS;

    private static final int KEPT_PER_SECOND = 128;

    private record Second(long nanos, Counts total, Map<Target, Counts> buckets, Map<Target, Counts> keys) {}

    private final NodeId self;
    private final Supplier<Catalogue> catalogue;
    private final SlowLog slowLog;
    private final BucketMetrics metrics;
    private final List<LoopTraffic> loops = new ArrayList<>();
    private final Deque<Second> window = new ArrayDeque<>();
    private long collectedNanos;

    public NodeTraffic(
            NodeId self, Supplier<Catalogue> catalogue, Duration slowRequest, MeterRegistry registry, long nowNanos) {
        this.self = self;
        this.catalogue = catalogue;
        this.slowLog = new SlowLog(slowRequest, registry);
        this.metrics = new BucketMetrics(registry);
        this.collectedNanos = nowNanos;
    }

    public synchronized LoopTraffic addLoop() {
        loops.add(new LoopTraffic(catalogue));
        return loops.getLast();
    }

    SlowLog slowLog() {
        return slowLog;
    }

    Catalogue catalogue() {
        return catalogue.get();
    }

    /** Must be called once a second, but not on an event loop. */
    public synchronized void collect(long nowNanos) {
        Counts total = new Counts();
        Map<Target, Counts> buckets = new HashMap<>();
        Map<Target, Counts> keys = new HashMap<>();
        for (LoopTraffic loop : loops) {
            if (loop.collect() instanceof LoopTraffic.Sketches sketches) {
                total.add(sketches.total());
                sketches.buckets().addTo(buckets);
                sketches.keys().addTo(keys);
            }
        }
        Second second = new Second(
                nowNanos - collectedNanos,
                total,
                Counts.busiest(buckets, KEPT_PER_SECOND),
                Counts.busiest(keys, KEPT_PER_SECOND));
        collectedNanos = nowNanos;
        window.add(second);
        if (window.size() > Top.WINDOW_SECONDS) {
            window.remove();
        }
        Map<String, Counts> byLabel = new LinkedHashMap<>();
        second.buckets.forEach((bucket, counts) -> Counts.addTo(byLabel, label(bucket), counts));
        metrics.addSecond(total, byLabel);
    }

    private String label(Target bucket) {
        return bucket.tableName(catalogue()) instanceof String table ? "table:" + table : bucket.bucket();
    }

    /** Returns this node's part of the cluster's traffic. */
    public synchronized Top report() {
        Counts total = new Counts();
        window.forEach(second -> total.add(second.total));
        double seconds = Math.max(1, window.stream().mapToLong(Second::nanos).sum() / 1e9);
        Map<Target, Long> bytes = new HashMap<>();
        Map<Target, Long> siblings = new HashMap<>();
        loops.forEach(loop -> loop.addRankingsTo(bytes, siblings));
        return new Top(
                total.reads / seconds,
                total.writes / seconds,
                busiest(
                        Second::buckets,
                        (name, sum) -> new Top.BusyBucket(
                                name,
                                sum.reads / seconds,
                                sum.writes / seconds,
                                sum.readBytes / seconds,
                                sum.writtenBytes / seconds)),
                busiest(Second::keys, (name, sum) -> new Top.HotKey(name, sum.reads / seconds, sum.writes / seconds)),
                highest(bytes, Top.LargeKey::new),
                highest(siblings, (name, count) -> new Top.KeyWithSiblings(name, count.intValue())),
                slowLog.report(self, catalogue(), System.currentTimeMillis()),
                List.of(),
                false);
    }

    private <T> List<T> busiest(Function<Second, Map<Target, Counts>> part, BiFunction<Top.Name, Counts, T> row) {
        Map<Target, Counts> sums = new HashMap<>();
        for (Second second : window) {
            part.apply(second).forEach((target, counts) -> Counts.addTo(sums, target, counts));
        }
        return Counts.busiest(sums, REPORTED).entrySet().stream()
                .map(sum -> row.apply(sum.getKey().name(catalogue()), sum.getValue()))
                .toList();
    }

    private <T> List<T> highest(Map<Target, Long> amounts, BiFunction<Top.Name, Long, T> row) {
        return amounts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(ClusterTop.ROWS)
                .map(amount -> row.apply(amount.getKey().name(catalogue()), amount.getValue()))
                .toList();
    }
}
