package dev.gramme.cli.bench;

import dev.gramme.api.BenchReport;
import dev.gramme.cli.TextTable;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * The results of one kind of request.
 *
 * <p>The latencies are those of all requests that were due in the measured time: in nanoseconds, with three digits, up
 * to an hour. The rate counts the responses that arrived in the measured time.
 */
final class BenchResult {
    static final long HIGHEST_NANOS = 3_600_000_000_000L;
    static final int DIGITS = 3;

    private final String name;
    private final Histogram latencies = new Histogram(HIGHEST_NANOS, DIGITS);
    private final SortedMap<String, Long> errors = new TreeMap<>();
    private final long measuredNanos;
    private long answeredInTime;

    BenchResult(String name, long measuredNanos) {
        this.name = name;
        this.measuredNanos = measuredNanos;
    }

    void answered(long latencyNanos) {
        latencies.recordValue(Math.clamp(latencyNanos, 0, HIGHEST_NANOS));
    }

    /** Counts a response that arrived in the measured time, whenever its request was due. */
    void inTime() {
        answeredInTime++;
    }

    void failed(String error, long times) {
        errors.merge(error, times, Long::sum);
    }

    boolean isEmpty() {
        return latencies.getTotalCount() == 0 && errors.isEmpty();
    }

    double perSecond() {
        return answeredInTime * 1e9 / measuredNanos;
    }

    long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    static TextTable header() {
        return new TextTable()
                .row("REQUEST", "OPS/S", "P50 MS", "P90 MS", "P99 MS", "P99.9 MS", "MAX MS", "ANSWERED", "ERRORS");
    }

    void addTo(TextTable table) {
        table.row(
                name,
                String.format(Locale.ROOT, "%.0f", perSecond()),
                millis(50),
                millis(90),
                millis(99),
                millis(99.9),
                millis(100),
                latencies.getTotalCount(),
                errors.isEmpty() ? "0" : errors.toString());
    }

    BenchReport.Row row() {
        return new BenchReport.Row(
                name,
                perSecond(),
                latencies.getTotalCount(),
                errorCount(),
                errors.isEmpty() ? null : errors,
                micros(50),
                micros(90),
                micros(99),
                micros(99.9),
                micros(100));
    }

    private long micros(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1_000;
    }

    private String millis(double percentile) {
        return String.format(Locale.ROOT, "%.2f", latencies.getValueAtPercentile(percentile) / 1e6);
    }
}
