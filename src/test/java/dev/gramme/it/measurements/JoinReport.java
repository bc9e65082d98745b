package dev.gramme.it.measurements;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;

/** The results of one join, as a table. */
final class JoinReport {
    private static final int PARTITIONS = 256;
    private static final double MEGABYTE = 1e6;

    private final BulkValues values;
    private final Map<String, String> rows = new LinkedHashMap<>();
    private final Map<String, Duration> phases = new LinkedHashMap<>();
    private long minimumBytes;
    private long receivedBytes;
    private Duration received = Duration.ZERO;
    private Duration took = Duration.ZERO;
    private int wrong;

    JoinReport(BulkValues values) {
        this.values = values;
    }

    void loaded(Duration time) {
        row("values written", "%d with %s in %.0f s", values.count(), megabytes(values.totalBytes()), seconds(time));
    }

    void planned(JsonNode plan, JsonNode status) {
        row("stored by each node before", "%s", stored(status));
        minimumBytes = plan.path("leastMoves").asLong() * values.totalBytes() / PARTITIONS;
        row(
                "partitions to move",
                "%d; minimum %d",
                plan.path("moves").asInt(),
                plan.path("leastMoves").asInt());
        row("minimum of bytes to move", "%s of values", megabytes(minimumBytes));
    }

    private static String stored(JsonNode status) {
        StringBuilder all = new StringBuilder();
        for (JsonNode member : status.path("members")) {
            all.append(all.isEmpty() ? "" : ", ")
                    .append(member.path("id").asText())
                    .append(' ')
                    .append(megabytes(member.path("storedBytes").asLong()));
        }
        return all.toString();
    }

    /** Records the progress, as the joining node reports it. */
    void watch(Duration since, JsonNode status, String joining) {
        for (JsonNode member : status.path("change").path("members")) {
            if (member.path("id").asText().equals(joining)) {
                phases.putIfAbsent(member.path("phase").asText(), since);
                long bytes = member.path("receivedBytes").asLong();
                if (bytes > receivedBytes) {
                    receivedBytes = bytes;
                    received = since;
                }
            }
        }
    }

    void settled(Duration time) {
        took = time;
        row("time from the commit until all nodes use the new ring", "%.1f s", seconds(time));
        StringBuilder seen = new StringBuilder();
        phases.forEach((phase, since) -> seen.append(
                String.format(Locale.ROOT, "%s%s %.1f s", seen.isEmpty() ? "" : ", ", phase, seconds(since))));
        row("phases of the new node, when first seen", "%s", seen);
    }

    /** @param foreground the traffic that the clients' requests alone would have caused in the same time */
    void moved(Traffic during, Traffic foreground) {
        row("states copied by the new node", "%s: %s", megabytes(receivedBytes), ofMinimum(receivedBytes));
        row("rate of the copy", "%s per second", megabytes((long)
                (receivedBytes / Math.max(0.001, seconds(received)))));
        row("received by the new node over its bridge", "%s", megabytes(during.received()));
        row(
                "sent by the other five over their bridges",
                "%s in %d messages, about %s of it for the light load; the rest is %s",
                megabytes(during.bytes()),
                during.messages(),
                megabytes(foreground.bytes()),
                ofMinimum(during.bytes() - foreground.bytes()));
        row("values moved per second, from the commit to the end", "%s", megabytes((long)
                (minimumBytes / Math.max(0.001, seconds(took)))));
    }

    private String ofMinimum(long bytes) {
        return String.format(Locale.ROOT, "%.3f times the minimum", (double) bytes / Math.max(1, minimumBytes));
    }

    void gained(SortedSet<Integer> partitions, JsonNode status) {
        row(
                "size of the values in the %d partitions gained".formatted(partitions.size()),
                "%s",
                megabytes(values.bytesIn(partitions, PARTITIONS)));
        row("stored by each node after", "%s", stored(status));
    }

    void readBack(int sample, int wrongOnes) {
        wrong = wrongOnes;
        row("values read afterwards", "%d, %d of them wrong", sample, wrongOnes);
    }

    int wrong() {
        return wrong;
    }

    private void row(String what, String format, Object... arguments) {
        rows.put(what, String.format(Locale.ROOT, format, arguments));
    }

    private static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", bytes / MEGABYTE);
    }

    private static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    String table() {
        StringBuilder table = new StringBuilder("| a join | |\n|---|---|\n");
        rows.forEach((what, value) ->
                table.append("| ").append(what).append(" | ").append(value).append(" |\n"));
        return table.toString();
    }
}
