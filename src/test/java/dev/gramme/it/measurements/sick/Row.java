package dev.gramme.it.measurements.sick;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of one build during one {@link Sickness}, over HTTP or through the client. */
record Row(
        Sickness sickness,
        boolean usesClient,
        boolean isBefore,
        Latency ofAll,
        Map<Kind, Latency> latencies,
        int failures,
        double messagesPerRequest) {
    static final Comparator<Row> ORDER =
            Comparator.comparing(Row::usesClient).thenComparing(Row::sickness).thenComparing(row -> !row.isBefore);

    /** In milliseconds. */
    record Latency(double p50, double p99, double p999) {
        static Latency of(double[] sorted) {
            return new Latency(
                    sorted[sorted.length / 2],
                    sorted[(int) (sorted.length * 0.99)],
                    sorted[(int) (sorted.length * 0.999)]);
        }

        String cell() {
            return String.format(Locale.ROOT, "%.1f / %,.0f / %,.0f", p50, p99, p999);
        }
    }

    static String table(Collection<Row> rows) {
        return "| p50 / p99 / p99.9 in ms, while one node… | by | build | all | "
                + Stream.of(Kind.values()).map(kind -> kind.label + " | ").collect(Collectors.joining())
                + "failed | messages per request |\n|---|---|---|" + "--:|".repeat(Kind.values().length + 3) + '\n'
                + rows.stream().map(row -> row.line() + '\n').collect(Collectors.joining());
    }

    String line() {
        StringJoiner cells = new StringJoiner(" | ", "| ", " |");
        cells.add(sickness.label).add(usesClient ? "client" : "HTTP").add(isBefore ? "before" : "now");
        cells.add(ofAll.cell());
        for (Kind kind : Kind.values()) {
            Latency latency = latencies.get(kind);
            cells.add(latency == null ? "" : latency.cell());
        }
        return cells.add(Integer.toString(failures))
                .add(String.format(Locale.ROOT, "%.2f", messagesPerRequest))
                .toString();
    }
}
