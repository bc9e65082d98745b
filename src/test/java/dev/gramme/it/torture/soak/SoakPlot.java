package dev.gramme.it.torture.soak;

import dev.gramme.testing.figures.LinePlot;
import dev.gramme.testing.figures.Medians;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws the samples of a run: one plot for each resource, with a line for each node. */
final class SoakPlot {
    /** A stall makes the CPU time per request arbitrarily high, so its axis ends at this multiple of the median. */
    private static final int MAX_CPU_MEDIANS = 4;

    private final Plan plan;
    private final List<Sample> samples;

    SoakPlot(Plan plan, List<Sample> samples) {
        this.plan = plan;
        this.samples = samples;
    }

    String svg() {
        return LinePlot.stacked(Stream.of(Resource.values()).map(this::plot).toList());
    }

    private LinePlot plot(Resource resource) {
        double minutes = plan.seconds() / 60;
        LinePlot plot = new LinePlot(
                        resource.title,
                        new LinePlot.Axis("minutes", 0, minutes, false),
                        new LinePlot.Axis(resource.unit, 0, top(resource), false))
                .shade("n" + Plan.NODES + " down", Plan.OUTAGE.from() * minutes, Plan.OUTAGE.to() * minutes);
        IntStream.range(0, Plan.NODES)
                .forEach(node -> plot.line(
                        "n" + (node + 1),
                        points(sample -> resource.of(sample.nodes().get(node)))));
        if (resource == Resource.DISK) {
            plot.line(
                    "partition files of n1",
                    points(sample -> sample.nodes().getFirst().partitionMegabytes()));
            plot.line("data, by the formula", points(sample -> plan.dataBytes() / 1e6));
        }
        return plot;
    }

    private double top(Resource resource) {
        double[] values = samples.stream()
                .flatMap(sample -> sample.nodes().stream())
                .mapToDouble(resource::of)
                .toArray();
        double highest = Arrays.stream(values).max().orElseThrow();
        double shown = switch (resource) {
            case DISK -> Math.max(highest, plan.dataBytes() / 1e6);
            case MEMORY, OPEN_FILES -> highest;
            case CPU -> Math.min(highest, MAX_CPU_MEDIANS * Medians.of(values));
        };
        return shown > 0 ? 1.1 * shown : 1;
    }

    private List<LinePlot.Point> points(ToDoubleFunction<Sample> value) {
        return samples.stream()
                .map(sample -> new LinePlot.Point(sample.seconds() / 60, value.applyAsDouble(sample)))
                .toList();
    }
}
