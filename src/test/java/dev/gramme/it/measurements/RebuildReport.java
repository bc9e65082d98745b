package dev.gramme.it.measurements;

import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.LoadPeriod;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The results of one rebuild, as a table. */
final class RebuildReport {
    private static final double MEGABYTE = 1e6;
    private static final double NANOS = 1e9;

    private final Map<String, String> rows = new LinkedHashMap<>();
    private final String pace;
    private long firstLeft = -1;
    private Duration halfTime = Duration.ZERO;
    private double copySeconds;

    RebuildReport(String pace, BulkValues values) {
        this.pace = pace;
        row("values", "%d with %.1f MB", values.count(), values.totalBytes() / MEGABYTE);
    }

    /** Records the size of the node's files before they were deleted. */
    void files(RawCopy copied) {
        copySeconds = seconds(copied.took());
        row(
                "files of the wiped node, and the time of a raw copy with fsync",
                "%.1f MB in %.1f s",
                copied.bytes() / MEGABYTE,
                copySeconds);
    }

    /**
     * Records the progress that the node reports.
     *
     * @param left the number of comparisons that are left
     * @param incomplete the number of incomplete partitions
     */
    void watch(Duration since, long left, long incomplete, String metrics) {
        if (firstLeft < 0) {
            firstLeft = left;
            row("when the node was ready", "%d comparisons left, %d incomplete partitions", left, incomplete);
        }
        if (halfTime.isZero() && left <= firstLeft / 2) {
            halfTime = since;
        }
        row(
                "received over its bridge since its start",
                "%.1f MB, %.1f MB of it in exchanges; %d keys repaired",
                Traffic.value(metrics, "gramme_bridge_received_bytes_total") / MEGABYTE,
                Traffic.value(metrics, "gramme_repair_bytes_total") / MEGABYTE,
                Traffic.value(metrics, "gramme_repair_keys_here_total"));
    }

    void complete(Duration time) {
        row(
                "from ready until complete",
                "%.1f s (half of the comparisons after %.1f s): %.1f times the raw copy",
                seconds(time),
                seconds(halfTime),
                seconds(time) / copySeconds);
    }

    void readBack(int asked, int missing) {
        row("values read from this node alone", "%d, %d of them missing", asked, missing);
    }

    void latencies(LoadPeriod before, LoadPeriod during, Load load) {
        row(
                "p99 during the rebuild, compared with before",
                "puts %.1f ms, %.2f times; gets %.1f ms, %.2f times",
                during.putP99(),
                during.putP99() / before.putP99(),
                during.getP99(),
                during.getP99() / before.getP99());
        row("wrong reads", "%d", load.missed());
    }

    private void row(String what, String format, Object... arguments) {
        rows.put(what, String.format(Locale.ROOT, format, arguments));
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS;
    }

    String table() {
        StringBuilder table =
                new StringBuilder("| rebuild of one of five nodes, --background-pace=" + pace + " | |\n|---|---|\n");
        rows.forEach((what, value) ->
                table.append("| ").append(what).append(" | ").append(value).append(" |\n"));
        return table.toString();
    }
}
