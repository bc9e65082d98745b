package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what clients feel while the ring changes. {@code gramme bench} puts a fixed rate of requests on three nodes.
 * These become five, then four; then one of them is killed, its data is deleted, and another node replaces it.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=MoveMeasurement failsafe:integration-test</pre>
 *
 * <p>The table compares the latencies during each change, from its commit until every node uses the new ring, with
 * those before it. The period before has the same processes. The table is printed and written to {@code
 * target/figures/move.md}, with the latencies of each second beside it in {@code move.hlog}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.move.keys}: number of keys (30000)
 *   <li>{@code gramme.move.valueBytes}: size of each value (1024)
 *   <li>{@code gramme.move.perSecond}: requests per second (200)
 *   <li>{@code gramme.move.seconds}: duration of the load; all changes must fit into it (170)
 *   <li>{@code gramme.move.secondsBefore}: duration of the period before each change (15)
 *   <li>{@code gramme.move.flags}: flags of the nodes, separated by spaces
 *   <li>{@code gramme.move.java}: more flags of their JVMs, separated by spaces
 * </ul>
 *
 * <p>The nodes' files are in {@code java.io.tmpdir}. Use a directory in memory ({@code /dev/shm}) to exclude the disk.
 */
class MoveMeasurement {
    private static final int KEYS = Integer.getInteger("gramme.move.keys", 30_000);
    private static final int VALUE_BYTES = Integer.getInteger("gramme.move.valueBytes", 1_024);
    private static final int PER_SECOND = Integer.getInteger("gramme.move.perSecond", 200);
    private static final int SECONDS = Integer.getInteger("gramme.move.seconds", 170);
    private static final String FLAGS = System.getProperty("gramme.move.flags", "");
    private static final Program.Build BUILD = Program.deployed(System.getProperty("gramme.move.java", ""));

    /** High enough that gets never wait in bench behind puts that wait for a disk. */
    private static final int CONCURRENCY = 1_024;

    private static final int WARM_UP_SECONDS = 20;
    private static final int SECONDS_BEFORE = Integer.getInteger("gramme.move.secondsBefore", 15);
    private static final int SECONDS_BETWEEN = 15;

    @TempDir
    private Path directory;

    @Test
    void measure_clients_while_nodes_join_leave_and_are_replaced() throws Exception {
        String[] flags = FLAGS.isBlank() ? new String[0] : FLAGS.split(" ");
        try (TestCluster cluster = TestCluster.start(BUILD, directory, id -> Place.onLoopback(), 3, flags)) {
            Members.awaitAllUp(cluster);
            try (BenchRun bench = BenchRun.start(
                    directory,
                    cluster.urls(),
                    "--keys",
                    Integer.toString(KEYS),
                    "--size",
                    Integer.toString(VALUE_BYTES),
                    "--rate",
                    Integer.toString(PER_SECOND),
                    "--concurrency",
                    Integer.toString(CONCURRENCY),
                    "--warmup",
                    Integer.toString(WARM_UP_SECONDS),
                    "--seconds",
                    Integer.toString(SECONDS))) {
                bench.awaitMeasured(Duration.ofMinutes(10));
                measure(cluster, bench);
                bench.period("after");
                bench.awaitEnd(Duration.ofSeconds(SECONDS + 60));
                Figures.show("move", bench.table());
                bench.saveLog("move");
                bench.assertNoLastingErrors();
            }
        }
    }

    private void measure(TestCluster cluster, BenchRun bench) throws IOException, InterruptedException {
        bench.period("three nodes");
        bench.awaitSeconds(SECONDS_BEFORE);

        bench.period("two more nodes start");
        List<TestNode> joining = List.of(cluster.add("n4"), cluster.add("n5"));
        bench.awaitSeconds(SECONDS_BETWEEN);
        before(bench, "five nodes, two outside the ring");
        bench.period("three to five", "five nodes, two outside the ring");
        Operator.commitJoins(cluster.node("n1"), "n4", "n5");
        joining.forEach(TestNode::awaitReady);
        Operator.awaitSettled(cluster.nodes(), 2);

        before(bench, "five nodes");
        JsonNode leave = Operator.leave(cluster.node("n1"), "n4");
        bench.period("five to four", "five nodes");
        Operator.commit(cluster.node("n1"), leave);
        Operator.awaitSettled(cluster.nodes(), 3);
        TestNode leaver = cluster.node("n4");
        cluster.forget(leaver);

        bench.period("the node that left stops, another starts");
        assertThat(leaver.stop()).isIn(0, 143);
        cluster.add("n6");
        bench.awaitSeconds(SECONDS_BETWEEN);
        before(bench, "five nodes, one outside the ring");
        bench.period("one node is killed and wiped", "five nodes, one outside the ring");
        TestNode dead = cluster.node("n5");
        dead.kill9();
        dead.wipe();
        cluster.forget(dead);
        Awaitility.await("the killed node is down")
                .atMost(Duration.ofMinutes(1))
                .until(() -> "down".equals(Members.liveness(cluster.node("n1")).get("n5")));
        bench.awaitSeconds(SECONDS_BETWEEN);
        JsonNode replace = Operator.replace(cluster.node("n1"), "n5", "n6");
        bench.period("replaced", "five nodes, one outside the ring");
        Operator.commit(cluster.node("n1"), replace);
        Operator.awaitSettled(cluster.nodes(), 4);
    }

    private static void before(BenchRun bench, String name) {
        bench.period(name);
        bench.awaitSeconds(SECONDS_BEFORE);
    }
}
