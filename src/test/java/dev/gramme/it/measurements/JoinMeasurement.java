package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a join: a sixth node joins five that hold data in 256 partitions, under a light load. The report has the
 * time, the bytes moved compared with the minimum, and the latencies of the clients.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=JoinMeasurement -Dgramme.join.megabytes=1000 failsafe:integration-test</pre>
 *
 * <p>The table is printed and written to {@code target/figures/join.md}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.join.megabytes}: data on each of the five nodes (50)
 *   <li>{@code gramme.join.valueBytes}: size of each value (32768)
 *   <li>{@code gramme.join.perSecond}: requests per second of the light load (40)
 *   <li>{@code gramme.join.minutes}: time limit for the writes, and for the join (30)
 * </ul>
 */
class JoinMeasurement {
    private static final int NODES = 5;
    private static final int REPLICAS = 3;
    private static final long MEGABYTE = 1_000_000;
    private static final int MEGABYTES = Integer.getInteger("gramme.join.megabytes", 50);
    private static final int VALUE_BYTES = Integer.getInteger("gramme.join.valueBytes", 32 << 10);
    private static final int PER_SECOND = Integer.getInteger("gramme.join.perSecond", 40);
    private static final Duration TIMEOUT = Duration.ofMinutes(Integer.getInteger("gramme.join.minutes", 30));
    private static final int CLIENTS = 8;
    private static final int SECONDS_BEFORE = 30;
    private static final int SECONDS_AFTER = 10;
    private static final int SAMPLE = 1_000;
    private static final int MAX_COMMITS = 5;

    @TempDir
    private Path directory;

    @Test
    void measure_the_join_of_a_sixth_node() throws InterruptedException {
        BulkValues values = new BulkValues((int) (MEGABYTES * MEGABYTE * NODES / REPLICAS / VALUE_BYTES), VALUE_BYTES);
        JoinReport report = new JoinReport(values);
        try (TestCluster cluster = TestCluster.start(directory, NODES)) {
            long start = System.nanoTime();
            values.write(cluster.nodes(), TIMEOUT);
            report.loaded(Duration.ofNanos(System.nanoTime() - start));
            Members.awaitNoHints(cluster);
            try (Load load = Load.start(cluster, "", CLIENTS, PER_SECOND, "warm-up")) {
                load.awaitRequests(PER_SECOND * SECONDS_AFTER);
                measure(cluster, load, report);
                report.readBack(SAMPLE, values.countWrong(cluster.nodes(), SAMPLE));
                load.stop();
                Figures.show("join", report.table() + "\n" + load.table());
                assertThat(load.wrong()).isEmpty();
            }
        }
        assertThat(report.wrong()).isZero();
    }

    private static void measure(TestCluster cluster, Load load, JoinReport report) {
        TestNode first = cluster.node(1);
        TestNode joining = cluster.add("n" + (NODES + 1));
        // Clients do not use the node before it serves.
        cluster.forget(joining);
        JsonNode plan = awaitPlan(first, joining.id());
        report.planned(plan, status(first));

        Traffic beforeAll = Traffic.of(cluster.nodes(), joining);
        load.period("before");
        load.awaitRequests(PER_SECOND * SECONDS_BEFORE);
        Traffic begin = Traffic.of(cluster.nodes(), joining);

        load.period("during the join");
        commit(first, plan, joining.id());
        awaitSettled(cluster, joining, report);
        Traffic end = Traffic.of(cluster.nodes(), joining);
        report.moved(end.since(begin), begin.since(beforeAll).scaledTo(end.since(begin)));

        cluster.remember(joining);
        load.period("after");
        load.awaitRequests(PER_SECOND * SECONDS_AFTER);
        report.gained(Members.owned(joining), status(first));
    }

    private static JsonNode awaitPlan(TestNode at, String joining) {
        Awaitility.await("a plan with " + joining).atMost(Duration.ofMinutes(2)).until(() -> {
            HttpResponse<String> answer = at.get("/v1/cluster/plan");
            return answer.statusCode() == 200
                    && joining.equals(Values.json(answer.body())
                            .path("changes")
                            .path(0)
                            .path("node")
                            .asText());
        });
        return Values.json(at.get("/v1/cluster/plan").body());
    }

    /**
     * Commits the plan. On a busy machine the joining node may look down for a moment, and then the plan is refused. In
     * that case tries again with a new plan, as an operator would.
     */
    private static void commit(TestNode at, JsonNode plan, String joining) {
        HttpResponse<String> answer = commit(at, plan);
        for (int attempt = 1; attempt < MAX_COMMITS && answer.statusCode() == 409; attempt++) {
            answer = commit(at, awaitPlan(at, joining));
        }
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private static HttpResponse<String> commit(TestNode at, JsonNode plan) {
        String body = "{\"plan\":\"" + plan.path("plan").asText() + "\"}";
        return at.send(
                "/v1/cluster/commit",
                r -> r.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Waits until every node uses the new ring, and records the progress. */
    private static void awaitSettled(TestCluster cluster, TestNode joining, JoinReport report) {
        long start = System.nanoTime();
        Awaitility.await("the ring is settled")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    JsonNode status = status(joining);
                    report.watch(Duration.ofNanos(System.nanoTime() - start), status, joining.id());
                    return isSettled(status) && cluster.nodes().stream().allMatch(node -> isSettled(status(node)));
                });
        report.settled(Duration.ofNanos(System.nanoTime() - start));
    }

    private static boolean isSettled(JsonNode status) {
        JsonNode change = status.path("change");
        return status.path("ring").path("version").asLong() == 2 && (change.isNull() || change.isMissingNode());
    }

    private static JsonNode status(TestNode node) {
        return Values.json(node.get("/v1/cluster/status").body());
    }
}
