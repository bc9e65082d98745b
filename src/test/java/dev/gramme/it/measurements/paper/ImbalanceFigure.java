package dev.gramme.it.measurements.paper;

import dev.gramme.model.ring.Key;
import dev.gramme.testing.figures.LinePlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** Figure 6: the share of nodes whose load is far from the mean, for each half hour of a day. */
final class ImbalanceFigure {
    private static final int NODES = 30;
    private static final int HALF_HOURS = 48;
    private static final double FAR = 0.15;
    /** Customers at the quietest time of the day; at the busiest there are ten times as many. */
    private static final int FEWEST = 3_000;

    private static final int MOST_REQUESTS = 50;

    private final Random random;

    ImbalanceFigure(Random random) {
        this.random = random;
    }

    Figure draw() {
        Placement tokens = Placement.byTokens(NODES, 100, new Random(1));
        Placement ring = Placement.ofRing(NODES, 256);
        List<LinePlot.Point> load = new ArrayList<>();
        List<LinePlot.Point> ofTokens = new ArrayList<>();
        List<LinePlot.Point> ofRing = new ArrayList<>();
        for (int i = 0; i < HALF_HOURS; i++) {
            double busy = (1 - Math.cos(2 * Math.PI * i / HALF_HOURS)) / 2;
            int customers = (int) (FEWEST * (1 + 9 * busy));
            double hour = i / 2.0;
            load.add(new LinePlot.Point(hour, 100.0 * customers / (10 * FEWEST)));
            double[][] loads = loads(customers, i, tokens, ring);
            ofTokens.add(new LinePlot.Point(hour, far(loads[0])));
            ofRing.add(new LinePlot.Point(hour, far(loads[1])));
        }
        String plot = new LinePlot(
                        "Nodes whose load is 15% or more off the mean",
                        new LinePlot.Axis("hour of the day", 0, 24, false), new LinePlot.Axis("percent", 0, 100, false))
                .line("requests (most = 100)", load)
                .line("nodes with random tokens", ofTokens)
                .line("nodes of Gramme", ofRing)
                .svg();
        return new Figure(
                "Load balance (figure 6)",
                String.format(
                        Locale.ROOT,
                        """
                        In the paper, 20%% of the nodes deviate from the mean load by 15%% or more at quiet times, and 10%% at busy times. Gramme
                        assigns partitions evenly, and gets %.0f%% in the quietest quarter of the day and %.0f%% in the busiest. A ring with 100
                        random tokens per node gets %.0f%% and %.0f%%.

                        Simulated with %d nodes, N=3, 256 partitions, and one key per customer, who sends anywhere from a few
                        requests to %,d.""",
                        quiet(ofRing),
                        busy(ofRing),
                        quiet(ofTokens),
                        busy(ofTokens),
                        NODES,
                        MOST_REQUESTS),
                Map.of("imbalance.svg", plot));
    }

    private double[][] loads(int customers, int halfHour, Placement... placements) {
        double[][] loads = new double[placements.length][NODES];
        for (int i = 0; i < customers; i++) {
            Key key = Key.of("carts", "customer" + halfHour + '-' + i);
            double requests = Math.min(MOST_REQUESTS, Math.floor(Math.pow(1 - random.nextDouble(), -1 / 1.3)));
            for (int j = 0; j < placements.length; j++) {
                for (int owner : placements[j].owners(key)) {
                    loads[j][owner] += requests;
                }
            }
        }
        return loads;
    }

    private static double far(double[] loads) {
        double mean = Arrays.stream(loads).average().orElseThrow();
        return 100.0
                * Arrays.stream(loads)
                        .filter(load -> Math.abs(load - mean) >= FAR * mean)
                        .count()
                / loads.length;
    }

    private static double quiet(List<LinePlot.Point> day) {
        return mean(day, 0, 3, 21, 24);
    }

    private static double busy(List<LinePlot.Point> day) {
        return mean(day, 9, 15, 0, 0);
    }

    private static double mean(List<LinePlot.Point> day, double from, double to, double andFrom, double andTo) {
        return day.stream()
                .filter(point -> point.x() >= from && point.x() < to || point.x() >= andFrom && point.x() < andTo)
                .mapToDouble(LinePlot.Point::y)
                .average()
                .orElseThrow();
    }
}
