package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Top;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Formats the output of {@code gramme top}: a summary of the cluster's traffic, and a table each for the busiest
 * buckets, the notable keys and the slow requests. Tables without rows are left out.
 */
final class TopText {
    private static final int FEW_ROWS = 5;
    private static final int SHORT_NAME = 60;

    /** Shorter waits would only distract. */
    private static final double LEAST_WAIT_SHARE = 0.05;

    private final Top top;
    private final boolean showsAll;

    TopText(Top top, boolean showsAll) {
        this.top = top;
        this.showsAll = showsAll;
    }

    @Override
    public String toString() {
        return summary()
                + table(top.buckets(), this::bucket, "BUSIEST BUCKETS", "SHARE", "READS/S", "WRITES/S", "OUT/S", "IN/S")
                + table(top.hotKeys(), this::hotKey, "HOTTEST KEYS", "SHARE", "READS/S", "WRITES/S")
                + table(
                        top.largeKeys(),
                        key -> List.of(name(key.name()), Units.bytes(key.bytes())),
                        "LARGEST KEYS",
                        "SIZE")
                + table(top.siblings(), key -> List.of(name(key.name()), key.siblings()), "MOST SIBLINGS", "SIBLINGS")
                + table(
                        top.slowRequests(),
                        this::slowRequest,
                        "SLOW REQUESTS",
                        "AT",
                        "NODE",
                        "STATUS",
                        "TOOK",
                        "WAITED FOR");
    }

    private String summary() {
        return number(top.readsPerSecond()) + " reads and " + number(top.writesPerSecond())
                + " writes per second in the last " + Top.WINDOW_SECONDS + " s\n"
                + (top.silentNodes().isEmpty()
                        ? ""
                        : "no report from " + String.join(", ", top.silentNodes()) + ": down, or no answer\n")
                + (top.keysHidden() ? "key names are hidden: they need the admin permission for all buckets\n" : "");
    }

    private <T> String table(List<T> rows, Function<T, List<?>> cells, Object... titles) {
        TextTable table = new TextTable().row(titles);
        rows.stream()
                .limit(showsAll ? rows.size() : FEW_ROWS)
                .forEach(row -> table.row(cells.apply(row).toArray()));
        return rows.isEmpty() ? "" : "\n" + table;
    }

    private List<String> bucket(Top.BusyBucket bucket) {
        return List.of(
                Printable.of(bucket.name().bucketText()),
                share(bucket.readsPerSecond() + bucket.writesPerSecond()),
                number(bucket.readsPerSecond()),
                number(bucket.writesPerSecond()),
                Units.bytes(Math.round(bucket.readBytesPerSecond())),
                Units.bytes(Math.round(bucket.writtenBytesPerSecond())));
    }

    private List<String> hotKey(Top.HotKey key) {
        return List.of(
                name(key.name()),
                share(key.readsPerSecond() + key.writesPerSecond()),
                number(key.readsPerSecond()),
                number(key.writesPerSecond()));
    }

    private List<String> slowRequest(Top.SlowRequest request) {
        String waits = request.waits().stream()
                .filter(wait -> wait.millis() >= LEAST_WAIT_SHARE * request.millis())
                .map(TopText::waited)
                .collect(Collectors.joining(", "));
        return List.of(
                request.operation() + " " + name(request.name()),
                String.format(
                        Locale.ROOT,
                        "%tT",
                        Instant.ofEpochMilli(request.atMillis()).atZone(ZoneId.systemDefault())),
                request.node(),
                request.wasAbandoned() ? "none" : String.valueOf(request.status()),
                number(request.millis()) + " ms",
                showsAll && request.traceId() != null ? waits + " (trace " + request.traceId() + ")" : waits);
    }

    private static String waited(Top.Waited wait) {
        return (wait.kind() + " " + String.join("+", wait.nodes())).strip() + " " + number(wait.millis()) + " ms";
    }

    private String name(Top.Name name) {
        String text = Printable.of(name.text());
        return showsAll || text.codePointCount(0, text.length()) <= SHORT_NAME
                ? text
                : text.substring(0, text.offsetByCodePoints(0, SHORT_NAME - 1)) + "…";
    }

    private String share(double perSecond) {
        return number(100 * perSecond / (top.readsPerSecond() + top.writesPerSecond())) + "%";
    }

    private static String number(double value) {
        if (value > 0 && value < 0.1) {
            return "<0.1";
        }
        return String.format(Locale.ROOT, value == 0 || value >= 10 ? "%.0f" : "%.1f", value);
    }
}
