package dev.gramme.it.torture.soak;

import dev.gramme.testing.figures.Medians;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Judges whether the samples of a run show a steady state. It compares medians, which a short stall does not move, or
 * the {@link Troughs} of memory that moves in cycles.
 */
final class Verdict {
    /** With a smaller share of the planned requests, a level line proves nothing. */
    private static final double MIN_RATE = 0.9;

    private final Plan plan;
    private final List<Sample> samples;
    private final List<String> failures = new ArrayList<>();
    private final StringBuilder table = new StringBuilder("""
            | median | before the outage | during it | recovered | at the end | limit |
            |---|--:|--:|--:|--:|--:|
            """);

    Verdict(Plan plan, List<Sample> samples) {
        this.plan = plan;
        this.samples = samples;
        for (Resource resource : Resource.values()) {
            IntStream.range(0, Plan.NODES).forEach(node -> judgeGrowth(resource, node));
        }
        IntStream.range(0, Plan.NODES).forEach(this::judgeByFormula);
        double minRate = MIN_RATE * plan.requestsPerSecond();
        addRow("Requests per second", Sample::requestsPerSecond, minRate);
        if (median(Plan.END, Sample::requestsPerSecond) < minRate) {
            failures.add("The nodes have not kept up with the load");
        }
    }

    List<String> failures() {
        return failures;
    }

    /** The figures behind the verdict, in Markdown. */
    String table() {
        return table.toString();
    }

    private void judgeGrowth(Resource resource, int node) {
        ToDoubleFunction<Sample> value = sample -> resource.of(sample.nodes().get(node));
        String name = "%s of n%d (%s)".formatted(resource.title, node + 1, resource.unit);
        Optional<Troughs> troughs = resource == Resource.MEMORY ? Troughs.of(plan, samples, value) : Optional.empty();
        if (troughs.isPresent()) {
            judgeTroughs(name + " after a collection", value, troughs.get());
            return;
        }
        double level = resource.maxGrowth * median(Plan.RECOVERED, value);
        double limit = switch (resource) {
            // The space of the hints must come back, but the log may not have had its full size before the outage.
            case DISK ->
                Math.min(level, resource.maxGrowth * median(Plan.BEFORE_OUTAGE, value) + Plan.MAX_LOG_BYTES / 1e6);
            case MEMORY, OPEN_FILES -> level;
            case CPU -> level * Math.max(1, slowdownOfHost());
        };
        judge(name, value, limit);
    }

    private void judgeTroughs(String name, ToDoubleFunction<Sample> value, Troughs troughs) {
        double earlier = value.applyAsDouble(troughs.earlier());
        double last = value.applyAsDouble(troughs.last());
        double limit = Resource.MEMORY.maxGrowth * earlier;
        table.append("| %s | | | %s | %s | %s |\n".formatted(name, number(earlier), number(last), number(limit)));
        requireAtMost(name, last, limit);
    }

    private double slowdownOfHost() {
        return median(Plan.END, Sample::clientMillis) / median(Plan.RECOVERED, Sample::clientMillis);
    }

    /** The formula must hold while a member is down, too. */
    private void judgeByFormula(int node) {
        String name = "Partition files and log of n" + (node + 1) + " (MB)";
        ToDoubleFunction<Sample> value = sample -> sample.nodes().get(node).partitionMegabytes()
                + sample.nodes().get(node).logMegabytes();
        double limit = plan.maxFileBytes() / 1e6;
        judge(name, value, limit);
        requireAtMost(name + " during the outage", median(Plan.OUTAGE, value), limit);
    }

    private void judge(String name, ToDoubleFunction<Sample> value, double limit) {
        addRow(name, value, limit);
        requireAtMost(name + " at the end", median(Plan.END, value), limit);
    }

    private void requireAtMost(String what, double value, double limit) {
        if (Double.isNaN(value + limit)) {
            failures.add(what + " can't be judged, because samples are missing");
        } else if (value > limit) {
            failures.add(what + ": " + number(value) + ", above the limit of " + number(limit));
        }
    }

    private void addRow(String name, ToDoubleFunction<Sample> value, double limit) {
        table.append(Stream.of(Plan.BEFORE_OUTAGE, Plan.OUTAGE, Plan.RECOVERED, Plan.END)
                .map(phase -> number(median(phase, value)))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " | " + number(limit) + " |\n")));
    }

    private double median(Plan.Phase phase, ToDoubleFunction<Sample> value) {
        double[] values = samples.stream()
                .filter(sample -> sample.seconds() > phase.from() * plan.seconds()
                        && sample.seconds() <= phase.to() * plan.seconds())
                .mapToDouble(value)
                .toArray();
        return values.length == 0 ? Double.NaN : Medians.of(values);
    }

    static String number(double value) {
        return String.format(Locale.ROOT, value > 0 && value < 10 ? "%.2f" : "%.0f", value);
    }
}
