package dev.gramme.it.measurements.paper;

import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** Section 6.3: how many versions a reader gets, while all is well and while nodes are killed one after another. */
final class VersionsFigure {
    private static final int NODES = 5;
    private static final double PER_SECOND = 100;
    private static final Duration HEALTHY = Duration.ofSeconds(120);
    private static final int KILLS = 6;

    private final Path directory;

    VersionsFigure(Path directory) {
        this.directory = directory;
    }

    Figure draw() throws Exception {
        try (TestCluster cluster = TestCluster.start(Program.deployed(""), directory, id -> Place.onLoopback(), NODES);
                Customers customers = Customers.ofAnyNode(cluster)) {
            customers.come(new LoadPeriod("warm-up"), PER_SECOND, Duration.ofSeconds(20));
            customers.startAnew();
            customers.come(new LoadPeriod("all nodes up"), PER_SECOND, HEALTHY);
            String healthy = row("all nodes up", customers);
            customers.startAnew();
            for (int i = 0; i < KILLS; i++) {
                TestNode killed = cluster.node(1 + i % NODES);
                killed.kill9();
                customers.come(new LoadPeriod("a node is down"), PER_SECOND, Duration.ofSeconds(10));
                killed.start();
                customers.come(new LoadPeriod("it is back"), PER_SECOND, Duration.ofSeconds(10));
                killed.awaitReady();
            }
            return new Figure(
                    "Divergent versions (section 6.3)",
                    String.format(
                            Locale.ROOT,
                            """
                            As in the paper, siblings come from concurrent writers and rarely from failures, so their frequency depends on the
                            workload. In this one, automated clients alone cause siblings in up to one read in 500.

                            | reads with | 1 version | 2 | 3 | 4 or more |
                            |---|---|---|---|---|
                            | the paper | 99.94%% | 0.00057%% | 0.00047%% | 0.00009%% |
                            %s%s
                            Measured on %d nodes with %,d carts, and %.0f customers per second who read a cart and write it back merged.
                            One in %d is an automated client that sends two changes at once.""",
                            healthy,
                            row("a node is killed every 20 s", customers),
                            NODES,
                            Customers.CARTS,
                            PER_SECOND,
                            Customers.PROGRAMS),
                    Map.of());
        }
    }

    private static String row(String name, Customers customers) {
        long[] found = new long[5];
        long all = 0;
        for (int i = 1; i <= Customers.MOST_VERSIONS; i++) {
            found[Math.min(i, 4)] += customers.found(i);
            all += customers.found(i);
        }
        return String.format(
                Locale.ROOT,
                "| Gramme, %s | %.3f%% | %.3f%% | %.3f%% | %.3f%% |%n",
                name,
                100.0 * found[1] / all,
                100.0 * found[2] / all,
                100.0 * found[3] / all,
                100.0 * found[4] / all);
    }
}
