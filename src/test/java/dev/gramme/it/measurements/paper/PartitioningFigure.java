package dev.gramme.it.measurements.paper;

import dev.gramme.model.ring.Key;
import dev.gramme.testing.figures.LinePlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** Figure 8: how evenly three ways to partition spread the load, by the size of the table that each node keeps. */
final class PartitioningFigure {
    private static final int NODES = 30;
    private static final int KEYS = 200_000;
    private static final int RUNS = 5;

    /** Most keys are rarely asked for, and a few often. */
    private static final double SHAPE = 2;

    private final Key[] keys = new Key[KEYS];
    private final double[] requests = new double[KEYS];

    private record Efficiency(double tableBytes, double share) {}

    PartitioningFigure(Random random) {
        for (int i = 0; i < KEYS; i++) {
            keys[i] = Key.of("carts", "customer" + i);
            requests[i] = Math.pow(1 - random.nextDouble(), -1 / SHAPE);
        }
    }

    Figure draw() {
        List<Efficiency> first = new ArrayList<>();
        List<Efficiency> second = new ArrayList<>();
        for (int tokens : new int[] {2, 5, 10, 20, 50, 100, 200, 500}) {
            first.add(mean(seed -> Placement.byTokens(NODES, tokens, new Random(seed))));
            second.add(mean(seed -> Placement.ofEqualPartitions(NODES, tokens, 1_024, new Random(seed))));
        }
        List<Efficiency> third = new ArrayList<>();
        for (int partitions = 32; partitions <= 32_768; partitions *= 2) {
            Placement ring = Placement.ofRing(NODES, partitions);
            third.add(new Efficiency(ring.tableBytes(), efficiency(ring)));
        }
        String plot = new LinePlot(
                        "30 nodes, three copies",
                        new LinePlot.Axis("bytes that each node must know about the ring", 100, 1_000_000, true),
                        new LinePlot.Axis("mean load / highest load", 0.4, 1, false))
                .line("tokens divide the ring", points(first))
                .line("tokens, equal partitions", points(second))
                .line("Gramme", points(third))
                .svg();
        Efficiency usual = third.get(3);
        return new Figure(
                "Partitioning strategies (figure 8)",
                String.format(Locale.ROOT, """
                        The paper compares random tokens, random tokens with equal-sized partitions, and evenly assigned partitions.
                        Gramme uses the third strategy. With the default %d partitions, the busiest of %d nodes
                        has a load of %.2f times the mean, and each node keeps a table of %,.0f bytes. As in the paper, this
                        strategy needs the least metadata for a given balance.

                        Simulated with %,d keys of uneven popularity, and averaged over %d random rings.""", 256, NODES, 1 / usual.share, usual.tableBytes, KEYS, RUNS),
                Map.of("partitioning.svg", plot));
    }

    private interface Seeded {
        Placement of(long seed);
    }

    private Efficiency mean(Seeded placement) {
        double share = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            share += efficiency(placement.of(seed)) / RUNS;
        }
        return new Efficiency(placement.of(0).tableBytes(), share);
    }

    private double efficiency(Placement placement) {
        double[] load = new double[NODES];
        for (int i = 0; i < KEYS; i++) {
            for (int owner : placement.owners(keys[i])) {
                load[owner] += requests[i];
            }
        }
        return Arrays.stream(load).sum() / NODES / Arrays.stream(load).max().orElseThrow();
    }

    private static List<LinePlot.Point> points(List<Efficiency> results) {
        return results.stream()
                .map(one -> new LinePlot.Point(one.tableBytes, one.share))
                .toList();
    }
}
