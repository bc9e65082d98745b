package dev.gramme.runtime.history;

import dev.gramme.runtime.failures.OperationTally;
import dev.gramme.runtime.metrics.LoadMeters;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Turns the growth of a node's metrics between two calls into a sample. */
final class Sampler {
    /** More digits would only lengthen the reports. */
    private static final MathContext DIGITS = new MathContext(4);

    private final LoadMeters meters;
    private final ProcessSampler process;
    private Totals last;

    private record Totals(
            long nanos,
            Map<Measure, Long> counters,
            NavigableMap<Double, Long> latencies,
            long fsyncs,
            double fsyncMillis) {}

    Sampler(LoadMeters meters, ProcessSampler process, long nowNanos) {
        this.meters = meters;
        this.process = process;
        this.last = read(nowNanos);
    }

    private Totals read(long nowNanos) {
        OperationTally operations = meters.operations();
        Map<Measure, Long> counters = Map.of(
                Measure.ERRORS, operations.failed() + operations.refused(),
                Measure.REQUESTS, operations.ended(),
                Measure.DISK_WRITES, meters.number("gramme.disk.written.bytes"),
                Measure.BACKGROUND, meters.number("gramme.background.bytes"),
                Measure.REPAIRED, meters.number("gramme.repair.keys.here") + meters.number("gramme.repair.keys.there"));
        return new Totals(
                nowNanos,
                counters,
                meters.latencies(),
                meters.number("gramme.fsync"),
                meters.totalMillis("gramme.fsync"));
    }

    Map<Measure, Double> sample(long nowNanos) {
        Totals now = read(nowNanos);
        double seconds = Math.max(1, nowNanos - last.nanos) / 1e9;
        Map<Measure, Double> values = new EnumMap<>(process.sample(seconds));
        meters.setCpuWaitShare(values.getOrDefault(Measure.CPU_WAIT, 0.0) / 100);
        now.counters.forEach(
                (measure, total) -> values.put(measure, (total - last.counters.getOrDefault(measure, 0L)) / seconds));

        NavigableMap<Double, Long> latencies = new TreeMap<>(now.latencies);
        latencies.replaceAll((millis, count) -> count - last.latencies.getOrDefault(millis, 0L));
        values.put(Measure.P50, percentile(latencies, 0.5));
        values.put(Measure.P99, percentile(latencies, 0.99));
        values.put(Measure.P999, percentile(latencies, 0.999));
        values.put(Measure.FSYNC, (now.fsyncMillis - last.fsyncMillis) / Math.max(1, now.fsyncs - last.fsyncs));

        long diskBytes = meters.number("gramme.disk.size.bytes");
        values.put(
                Measure.DISK_USED,
                100.0 * (diskBytes - meters.number("gramme.disk.free.bytes")) / Math.max(1, diskBytes));
        values.put(Measure.HINTS, (double) meters.number("gramme.hints"));
        values.put(
                Measure.REPAIRS_LEFT,
                (double) meters.number("gramme.repair.left") + meters.number("gramme.partitions.lacking"));

        last = now;
        values.replaceAll((measure, value) -> new BigDecimal(Math.max(0, value), DIGITS).doubleValue());
        return values;
    }

    /** Interpolates within a bucket, as Prometheus does. Returns 0 if there were no requests. */
    private static double percentile(NavigableMap<Double, Long> histogram, double share) {
        double rank = share * histogram.getOrDefault(Double.POSITIVE_INFINITY, 0L);
        if (rank <= 0) {
            return 0;
        }
        double belowMillis = 0;
        long below = 0;
        for (Map.Entry<Double, Long> bucket :
                histogram.headMap(Double.POSITIVE_INFINITY).entrySet()) {
            if (bucket.getValue() >= rank) {
                return belowMillis + (bucket.getKey() - belowMillis) * (rank - below) / (bucket.getValue() - below);
            }
            belowMillis = bucket.getKey();
            below = bucket.getValue();
        }
        return belowMillis;
    }
}
