package dev.gramme.it.measurements.paper;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Table 2: clients that know the ring and ask an owner of the key, compared with clients that ask any node. */
final class CoordinationFigure {
    private static final int NODES = 6;
    private static final double PER_SECOND = 60;
    private static final Duration TURN = Duration.ofSeconds(10);
    private static final int TURNS = 8;

    private final Path directory;

    CoordinationFigure(Path directory) {
        this.directory = directory;
    }

    Figure draw() {
        try (TestCluster cluster =
                TestCluster.start(Program.deployed(""), directory, id -> Place.onLoopback(), NODES)) {
            Map<String, TestNode> owners = new HashMap<>();
            for (int i = 0; i < Customers.CARTS; i++) {
                owners.put(Customers.cart(i), firstOwner(cluster, Customers.cart(i)));
            }
            LoadPeriod direct = new LoadPeriod("clients know the ring");
            LoadPeriod any = new LoadPeriod("clients ask any node");
            try (Customers ofOwners = new Customers(owners::get);
                    Customers ofAny = Customers.ofAnyNode(cluster)) {
                ofAny.come(new LoadPeriod("warm-up"), 2 * PER_SECOND, Duration.ofSeconds(30));
                for (int i = 0; i < TURNS; i++) {
                    ofOwners.come(direct, PER_SECOND, TURN);
                    ofAny.come(any, PER_SECOND, TURN);
                }
            }
            System.out.print(LoadPeriod.header() + direct.row() + any.row());
            return figure(direct, any);
        }
    }

    private static TestNode firstOwner(TestCluster cluster, String cart) {
        JsonNode replicas =
                Values.json(cluster.node(1).get("/v1/explain/" + cart).body()).path("replicas");
        return cluster.node(replicas.path(0).path("node").asText());
    }

    private static Figure figure(LoadPeriod direct, LoadPeriod any) {
        return new Figure(
                "Client-driven coordination (table 2)",
                String.format(Locale.ROOT, """
                        A token-aware client sends each request directly to an owner of the key. In the paper, this halves latency by avoiding
                        a load balancer and a hop between nodes. Here it avoids only the hop.

                        | | reads: mean | p99.9 | writes: mean | p99.9 |
                        |---|---|---|---|---|
                        | the paper, any node | 3.9 ms | 68.9 ms | 4.02 ms | 68.5 ms |
                        | the paper, directly | 1.55 ms | 30.4 ms | 1.9 ms | 30.4 ms |
                        | Gramme, any node | %s
                        | Gramme, directly | %s

                        Measured on %d nodes with %.0f customers per second; the two kinds of client alternate every %d seconds.
                        Read latency includes the load generator's wake-up time; write latency does not.""", row(any), row(direct), NODES, PER_SECOND, TURN.toSeconds()),
                Map.of());
    }

    private static String row(LoadPeriod period) {
        return String.format(
                Locale.ROOT,
                "%.1f ms | %.1f ms | %.1f ms | %.1f ms |",
                period.getMean(),
                period.getP999(),
                period.putMean(),
                period.putP999());
    }
}
