package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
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
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that comes back at another address is still the same member. */
class NewAddressIT {
    private static final int REQUESTS_PER_PERIOD = 200;

    @TempDir
    private Path directory;

    @Test
    void a_node_with_a_new_address_stays_the_same_member() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3);
                Load load = Load.start(cluster, "", 6, 40, "before")) {
            String ring = Operator.ring(cluster.node(1));
            load.awaitRequests(2 * REQUESTS_PER_PERIOD);
            load.period("one node moves after an orderly stop");
            move(cluster, "n3", false);
            load.awaitRequests(REQUESTS_PER_PERIOD);
            load.period("another node moves after a crash");
            move(cluster, "n1", true);
            load.awaitRequests(REQUESTS_PER_PERIOD);
            List<AcknowledgedKey> acknowledged = load.stop();
            Figures.show("new-address", load.table());
            assertThat(load.wrong()).isEmpty();
            Members.awaitNoHints(cluster);
            for (TestNode node : cluster.nodes()) {
                assertThat(Operator.ring(node)).isEqualTo(ring);
                assertThat(Members.liveness(node)).hasSize(3);
            }
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2");
        }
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
}
