package dev.gramme.it.measurements.paper;

import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.testing.figures.LinePlot;
import dev.gramme.testing.figures.Medians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Figures 4 and 5: latencies over a day, with writes that are on the disk before they are acknowledged, and with writes
 * that follow soon after. Each hour runs on both clusters, one after the other.
 */
final class DayFigure {
    private static final int HOURS = 24;
    private static final Duration HOUR = Duration.ofSeconds(6);
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    /** Customers per second at the quietest time; at the busiest there are four times as many. */
    private static final double FEWEST = 50;

    private final Path directory;

    DayFigure(Path directory) {
        this.directory = directory;
    }

    Figure draw() throws Exception {
        List<LoadPeriod> fsynced = new ArrayList<>();
        List<LoadPeriod> buffered = new ArrayList<>();
        try (TestCluster sync = cluster("sync");
                TestCluster interval = cluster("interval");
                Customers ofSync = Customers.ofAnyNode(sync);
                Customers ofInterval = Customers.ofAnyNode(interval)) {
            ofSync.come(new LoadPeriod("warm-up"), 4 * FEWEST, WARM_UP);
            ofInterval.come(new LoadPeriod("warm-up"), 4 * FEWEST, WARM_UP);
            for (int hour = 0; hour < HOURS; hour++) {
                double busy = (1 - Math.cos(2 * Math.PI * hour / HOURS)) / 2;
                fsynced.add(new LoadPeriod("hour " + hour + ", sync"));
                ofSync.come(fsynced.getLast(), FEWEST * (1 + 3 * busy), HOUR);
                buffered.add(new LoadPeriod("hour " + hour + ", interval"));
                ofInterval.come(buffered.getLast(), FEWEST * (1 + 3 * busy), HOUR);
                System.out.print(LoadPeriod.header()
                        + fsynced.getLast().row()
                        + buffered.getLast().row());
            }
        }
        double ratio = median(fsynced, LoadPeriod::putP999) / median(buffered, LoadPeriod::putP999);
        return new Figure(
                "Latencies over a day (figures 4 and 5)",
                String.format(
                        Locale.ROOT,
                        """
                        In the paper, p99.9 latency is about 200 ms, ten times the mean, and follows the daily load. In Gramme's median hour,
                        reads average %.1f ms with a p99.9 of %.0f ms, and writes average %.1f ms with a p99.9 of %.0f ms.

                        Buffering writes in memory cuts the paper's p99.9 to a fifth. With Gramme's equivalent, `--durability interval`, it
                        is %s; group commit already makes fsync cheap, so there is little to gain.

                        Measured on two three-node clusters, with each hour compressed to %d seconds and %.0f to %.0f customers per second reading
                        and writing a cart. With so few requests, the p99.9 mostly reflects the shared machine's pauses.""",
                        median(fsynced, LoadPeriod::getMean),
                        median(fsynced, LoadPeriod::getP999),
                        median(fsynced, LoadPeriod::putMean),
                        median(fsynced, LoadPeriod::putP999),
                        ratio >= 1.1 ? String.format(Locale.ROOT, "%.1f times lower", ratio) : "no lower",
                        HOUR.toSeconds(),
                        FEWEST,
                        4 * FEWEST),
                plots(fsynced, buffered));
    }

    private TestCluster cluster(String durability) throws IOException {
        return TestCluster.start(
                Program.deployed(""),
                Files.createDirectory(directory.resolve(durability)),
                id -> Place.onLoopback(),
                3,
                "--durability",
                durability);
    }

    private static Map<String, String> plots(List<LoadPeriod> fsynced, List<LoadPeriod> buffered) {
        Map<String, String> plots = new LinkedHashMap<>();
        plots.put(
                "day.svg",
                plot("Reads and writes over a day")
                        .line("writes, p99.9", points(fsynced, LoadPeriod::putP999))
                        .line("reads, p99.9", points(fsynced, LoadPeriod::getP999))
                        .line("writes, mean", points(fsynced, LoadPeriod::putMean))
                        .line("reads, mean", points(fsynced, LoadPeriod::getMean))
                        .svg());
        plots.put(
                "durability.svg",
                plot("Writes at p99.9")
                        .line("fsync first", points(fsynced, LoadPeriod::putP999))
                        .line("fsync within 10 ms", points(buffered, LoadPeriod::putP999))
                        .svg());
        return plots;
    }

    private static LinePlot plot(String title) {
        return new LinePlot(
                title, new LinePlot.Axis("hour of the day", 0, 24, false), new LinePlot.Axis("ms", 0.1, 1_000, true));
    }

    private static List<LinePlot.Point> points(List<LoadPeriod> hours, ToDoubleFunction<LoadPeriod> latency) {
        List<LinePlot.Point> points = new ArrayList<>();
        for (int hour = 0; hour < hours.size(); hour++) {
            points.add(new LinePlot.Point(hour, latency.applyAsDouble(hours.get(hour))));
        }
        return points;
    }

    private static double median(List<LoadPeriod> hours, ToDoubleFunction<LoadPeriod> latency) {
        return Medians.of(hours.stream().mapToDouble(latency).toArray());
    }
}
