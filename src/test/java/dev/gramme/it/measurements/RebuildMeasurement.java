package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills one of five nodes and deletes its data, while clients write and read with strict quorums. Measures how long the
 * node takes to complete all its partitions again, compared with a raw copy of the same files, and what clients feel,
 * with adaptive and with unlimited background work. No read may be wrong.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=RebuildMeasurement -Dgramme.rebuild.megabytes=300 -DargLine=-XX:TieredStopAtLevel=1 \
 *   failsafe:integration-test</pre>
 *
 * <p>The clients share the cores with the nodes. Without {@code TieredStopAtLevel} the second compiler in the clients'
 * process would take half a core for seconds, and show in the latencies.
 *
 * <p>The tables are printed and written to {@code target/figures/rebuild-PACE.md}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.rebuild.megabytes}: data on each of the five nodes (50)
 *   <li>{@code gramme.rebuild.valueBytes}: size of each value (8192)
 *   <li>{@code gramme.rebuild.perSecond}: requests per second of the load (100)
 *   <li>{@code gramme.rebuild.seconds}: duration of the period before the node is killed (30)
 *   <li>{@code gramme.rebuild.minutes}: time limit for the writes, and for the rebuild (30)
 *   <li>{@code gramme.rebuild.paces}: values of {@code --background-pace}, each tested on a new cluster
 *       (adaptive,unlimited)
 * </ul>
 */
class RebuildMeasurement {
    private static final int NODES = 5;
    private static final int REPLICAS = 3;
    private static final long MEGABYTE = 1_000_000;
    private static final int PARTITIONS = 256;
    private static final int MEGABYTES = Integer.getInteger("gramme.rebuild.megabytes", 50);
    private static final int VALUE_BYTES = Integer.getInteger("gramme.rebuild.valueBytes", 8 << 10);
    private static final int PER_SECOND = Integer.getInteger("gramme.rebuild.perSecond", 100);
    private static final int SECONDS_BEFORE = Integer.getInteger("gramme.rebuild.seconds", 30);
    private static final Duration TIMEOUT = Duration.ofMinutes(Integer.getInteger("gramme.rebuild.minutes", 30));
    private static final List<String> PACES = List.of(
            System.getProperty("gramme.rebuild.paces", "adaptive,unlimited").split(","));
    private static final int CLIENTS = 12;
    /** A response with all metrics costs the node some milliseconds, so it is not asked more often. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final int SECONDS_AFTER = 10;
    private static final String STRICT = "?quorum=strict";

    @TempDir
    private Path directory;

    @Test
    void measure_the_rebuild_of_a_wiped_node_under_load() throws InterruptedException, IOException {
        List<String> failed = new ArrayList<>();
        for (String pace : PACES) {
            Path own = Files.createDirectory(directory.resolve(pace));
            try (TestCluster cluster = TestCluster.start(
                    Program.deployed(""), own, id -> Place.onLoopback(), NODES, "--background-pace", pace)) {
                failed.addAll(rebuild(cluster, pace));
            }
        }
        assertThat(failed).isEmpty();
    }

    /** Returns everything that was wrong. */
    private List<String> rebuild(TestCluster cluster, String pace) throws InterruptedException {
        BulkValues values = new BulkValues((int) (MEGABYTES * MEGABYTE * NODES / REPLICAS / VALUE_BYTES), VALUE_BYTES);
        RebuildReport report = new RebuildReport(pace, values);
        values.write(cluster.nodes(), TIMEOUT);
        Members.awaitNoHints(cluster);
        TestNode wiped = cluster.node(NODES);
        try (Load load = Load.start(cluster, STRICT, CLIENTS, PER_SECOND, "warm-up")) {
            load.awaitRequests(PER_SECOND * SECONDS_AFTER);
            LoadPeriod before = load.period("before");
            load.awaitRequests(PER_SECOND * SECONDS_BEFORE);
            load.period("one node is killed, wiped and restarted");
            wiped.kill9();
            report.files(RawCopy.of(wiped.data(), directory.resolve("copy-" + pace)));
            wiped.wipe();
            wiped.start();
            wiped.awaitReady();
            LoadPeriod during = load.period("during the rebuild");
            awaitComplete(wiped, report);
            load.period("after");
            load.awaitRequests(PER_SECOND * SECONDS_AFTER);
            AtomicInteger asked = new AtomicInteger();
            int missing = values.countMissing(wiped, Members.owned(wiped), PARTITIONS, asked);
            report.readBack(asked.get(), missing);
            List<AcknowledgedKey> acknowledged = load.stop();
            List<String> wrong = new ArrayList<>(load.wrong());
            report.latencies(before, during, load);
            Figures.show("rebuild-" + pace, report.table() + "\n" + load.table());
            if (missing > 0) {
                wrong.add(missing + " values of " + asked + " are missing on the rebuilt node");
            }
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2&quorum=strict");
            return wrong;
        }
    }

    /**
     * Waits until the node has no incomplete partitions and has done the requested comparison with every other owner.
     */
    private static void awaitComplete(TestNode wiped, RebuildReport report) {
        long start = System.nanoTime();
        assertThat(wiped.post("/v1/cluster/repair", "").statusCode()).isEqualTo(202);
        Awaitility.await("the wiped node is complete")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(() -> {
                    String metrics = wiped.get("/q/metrics").body();
                    long left = Traffic.value(metrics, "gramme_repair_left");
                    long incomplete = Traffic.value(metrics, "gramme_partitions_lacking");
                    report.watch(Duration.ofNanos(System.nanoTime() - start), left, incomplete, metrics);
                    return left == 0 && incomplete == 0;
                });
        report.complete(Duration.ofNanos(System.nanoTime() - start));
    }
}
