package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Draining;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops and restarts every node in turn under load, and no client may see an error. Then two nodes come back at other
 * addresses, and are still the same members.
 *
 * <p>A client may see one refused or closed connection for a request, because ordinary clients and load balancers then
 * ask another node at once. A status of 503 or 504, or a second refused connection, counts as an error here. Clients
 * use only nodes that are ready, as with a load balancer that polls twenty times a second.
 */
@Tag("native-in-ci")
class RollingRestartIT {
    private static final Duration MAX_STOP_TIME = Duration.ofSeconds(25);
    private static final int REQUESTS_PER_STEP = 150;

    @TempDir
    private Path directory;

    private final StringBuilder drained = new StringBuilder(
            "| node | exit | seconds | readiness seen (0: no answer) | Connection: close |\n|---|---|---|---|---|\n");

    @Test
    void nodes_restart_under_load_without_errors_and_stay_the_same_members_at_new_addresses() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "32");
                Load load = Load.start(cluster, "", 12, 60, "warm-up")) {
            String ring = Operator.ring(cluster.node(1));
            load.awaitRequests(REQUESTS_PER_STEP);
            load.period("before");
            load.awaitRequests(REQUESTS_PER_STEP);
            LoadPeriod rolling = load.period("rolling restart");
            for (TestNode node : List.copyOf(cluster.nodes())) {
                restart(cluster, node, load, rolling);
            }
            load.period("one node moves after an orderly stop");
            move(cluster, "n3", false);
            load.awaitRequests(REQUESTS_PER_STEP);
            load.period("another node moves after a crash");
            move(cluster, "n1", true);
            load.awaitRequests(REQUESTS_PER_STEP);
            List<AcknowledgedKey> acknowledged = load.stop();
            Figures.show("rolling-restart", drained + "\n" + load.table());
            assertThat(load.wrong()).isEmpty();
            assertThat(rolling.repeats().keySet()).isSubsetOf(Set.of("connection refused", "connection closed"));
            assertThat(rolling.longestRun()).isLessThanOrEqualTo(1);
            assertThat(rolling.operations()).isGreaterThan(6 * REQUESTS_PER_STEP);
            Members.awaitNoHints(cluster);
            for (TestNode node : cluster.nodes()) {
                assertThat(Operator.ring(node)).isEqualTo(ring);
                assertThat(Members.liveness(node)).hasSize(3);
            }
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2");
        }
    }

    private void restart(TestCluster cluster, TestNode node, Load load, LoadPeriod rolling)
            throws InterruptedException {
        Draining draining = Draining.of(cluster, node);
        drained.append("| %s | %d | %.1f | %s | %d |%n"
                .formatted(
                        node.id(),
                        draining.exit(),
                        draining.took().toMillis() / 1e3,
                        draining.readiness(),
                        draining.connectionClose()));
        assertThat(draining.exit()).isIn(0, 143);
        assertThat(draining.took()).isLessThan(MAX_STOP_TIME);
        assertThat(draining.readiness()).as("the node drains before it ends").containsKey(503);
        assertThat(draining.connectionClose())
                .as("answers with Connection: close")
                .isPositive();
        load.awaitRequests((int) rolling.operations() + REQUESTS_PER_STEP);
        node.start().awaitReady();
        cluster.remember(node);
        Members.awaitAllUp(cluster);
        load.awaitRequests((int) rolling.operations() + REQUESTS_PER_STEP);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(starts(node)).hasSize(2));
        assertThat(starts(node).get(1)).doesNotContain("new actor");
    }

    private static void move(TestCluster cluster, String id, boolean crash) throws InterruptedException {
        TestNode moving = cluster.node(id);
        if (crash) {
            moving.kill9();
        } else {
            moving.stop();
        }
        moving.moveTo(Place.onLoopback()).start().awaitReady();
        Awaitility.await("all nodes know the new address")
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.get("/v1/cluster/members").body().contains(moving.bridge())));
        Members.awaitAllUp(cluster);
    }

    private static List<String> starts(TestNode node) {
        return node.log().lines().filter(line -> line.contains("is up:")).toList();
    }
}
