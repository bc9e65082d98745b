package dev.gramme.it.measurements.compare;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;

/**
 * The figures of one store.
 *
 * @param busyPercent how much other programs used the machine before the store was started
 */
record Column(
        String title,
        double busyPercent,
        Duration startUp,
        long startMebibytes,
        Load.Result atRate,
        Load.Result reads,
        Load.Result writes,
        long endMebibytes) {
    private static final double MAX_BUSY_PERCENT = 10;
    private static final double MAX_STEAL_PERCENT = 1;
    private static final double MAX_DRIFT = 0.15;

    /** Returns the table in Markdown, followed by the reasons not to trust it. */
    static String table(List<Column> columns, int perSecond) {
        Map<String, Function<Column, String>> rows = new LinkedHashMap<>();
        rows.put("", Column::title);
        rows.put("---", column -> "--:");
        rows.put("reads per second", column -> figures(column.reads.perSecond()));
        rows.put("writes per second", column -> figures(column.writes.perSecond()));
        rows.put("CPU µs per read / write", column -> figures(column.reads.cpuMicros(), column.writes.cpuMicros()));
        String percentiles = " at " + figures(perSecond) + "/s: p50 / p99 / p99.9, ms";
        rows.put("read" + percentiles, column -> latency(column.atRate.reads()));
        rows.put("write" + percentiles, column -> latency(column.atRate.writes()));
        rows.put("MiB per node: start / end", column -> figures(column.startMebibytes, column.endMebibytes));
        rows.put("start-up, s", column -> figures(column.startUp.toMillis() / 1e3));
        rows.put("failed requests", column -> Long.toString(column.failures()));
        rows.put("drift: reads / writes", column -> figures(column.reads.drift(), column.writes.drift()));
        rows.put("highest steal, %", column -> String.format(Locale.ROOT, "%.1f", column.stealPercent()));
        StringBuilder table = new StringBuilder();
        rows.forEach((name, cell) -> table.append(
                columns.stream().map(cell).collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"))));
        for (Column column : columns) {
            column.warnings().forEach(warning -> table.append("\n" + column.title + ": " + warning));
        }
        return table.toString();
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (busyPercent > MAX_BUSY_PERCENT) {
            warnings.add("the machine was " + figures(busyPercent) + "% busy before. Stop other programs.");
        }
        if (stealPercent() > MAX_STEAL_PERCENT) {
            warnings.add("the host took CPU time away (steal), which lengthens the tails. Measure again.");
        }
        if (Math.abs(reads.drift() - 1) > MAX_DRIFT || Math.abs(writes.drift() - 1) > MAX_DRIFT) {
            warnings.add("the throughput was not steady (drift). Warm up or measure for longer.");
        }
        if (failures() > 0) {
            warnings.add("requests failed, and the latencies omit them. If the store fell behind, lower --rate.");
        }
        return warnings;
    }

    private long failures() {
        return atRate.failures() + reads.failures() + writes.failures();
    }

    private double stealPercent() {
        return Math.max(atRate.stealPercent(), Math.max(reads.stealPercent(), writes.stealPercent()));
    }

    private static String latency(Histogram nanos) {
        return nanos.getTotalCount() == 0
                ? "none"
                : figures(DoubleStream.of(50, 99, 99.9)
                        .map(percentile -> nanos.getValueAtPercentile(percentile) / 1e6)
                        .toArray());
    }

    private static String figures(double... values) {
        return DoubleStream.of(values).mapToObj(Column::rounded).collect(Collectors.joining(" / "));
    }

    /** Rounds to two digits, because runs differ by more than the third. */
    private static String rounded(double value) {
        if (!Double.isFinite(value)) {
            return "none";
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(2));
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }
}
